package live

import (
	"bytes"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/pipe"
	"github.com/tracecheck/tracecheck/internal/dev/inputtest"
	"github.com/tracecheck/tracecheck/report"
)

var (
	anywaySeed  = flag.Uint64("anyway.seed", 1, "TestAnyWay: chooses the ways")
	anywayRuns  = flag.Int("anyway.runs", 1, "TestAnyWay: how many ways to try on each recording")
	anywayMatch = flag.String("anyway.match", "", "TestAnyWay: try only the runs whose names match")
	anywayKeep  = flag.String("anyway.keep", "", "TestAnyWay: keep the inputs with a wrong answer in this folder")
)

// TestAnyWay brings each recording in a random way: with a clock that is off, in some form or with copies, and as files,
// through a pipe or followed. The answer is that of the plain logs, or there is none, and something says why.
func TestAnyWay(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	match := regexp.MustCompile(*anywayMatch)
	counts := map[string]int{}
	for _, folder := range recordedFolders(t) {
		files, err := inputtest.Read(folder)
		require.NoError(t, err)
		var plain *outcome
		for run := range *anywayRuns {
			label := strings.TrimPrefix(filepath.ToSlash(folder), "../../../")
			random := seeded(fmt.Sprint(label, *anywaySeed, run))
			form, arrival := randomForm(random), arrivals[random.IntN(len(arrivals))]
			name := fmt.Sprintf("%s: %s, %s", label, form.Name, arrival.name)
			if !match.MatchString(name) {
				continue
			}
			if plain == nil {
				plain = asFiles(t, files)
			}
			if len(plain.reports) > 1 {
				break // it is one cluster only with --node
			}
			written := form.Write(slices.Clone(files))
			got := arrival.bring(t, written)
			kind, right := got.against(plain)
			if counts[kind]++; kind != "the same answer" {
				t.Logf("%s: %s: %s", kind, name, got)
			}
			if !right {
				t.Errorf("%s: %s\n%s\nplain: %s\n%s", kind, name, got, plain, got.details())
			}
			if kind != "the same answer" && *anywayKeep != "" {
				require.NoError(t, inputtest.Save(filepath.Join(*anywayKeep, unfitForName.ReplaceAllString(name, "_")), written))
			}
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%5d %s", counts[kind], kind)
	}
}

// recordedFolders returns the folders that have the logs of a cluster. With -short they are the small ones.
func recordedFolders(t *testing.T) (folders []string) {
	patterns := []string{"samples/*/*/trace", "samples/kraft/*/nodes", "story/testdata/recordings/*", "check/testdata/forms/*"}
	if !testing.Short() {
		patterns = append(patterns, "story/testdata/faults/*", "story/testdata/mistakes/*", "adapters/testdata/faults/*/*")
	}
	for _, pattern := range patterns {
		found, err := filepath.Glob(filepath.Join("../../..", pattern))
		require.NoError(t, err)
		for _, folder := range found {
			logs, _ := filepath.Glob(filepath.Join(folder, "*.log*"))
			if len(logs) > 1 && (!testing.Short() || packedSize(folder) < 60<<10) {
				folders = append(folders, folder)
			}
		}
	}
	require.Greater(t, len(folders), 30)
	more, err := filepath.Glob(*liveMore)
	require.NoError(t, err)
	return append(folders, more...)
}

// formLists returns the forms in four lists, which are chosen equally often.
func formLists() [][]inputtest.Form {
	plain := inputtest.Form{Name: "plain", Stage: inputtest.Packed, Write: slices.Clone[[]inputtest.File]}
	return [][]inputtest.Form{inputtest.All(), inputtest.Copies, slices.Concat(inputtest.Unlisted, inputtest.Retold), {plain}}
}

func randomForm(random *rand.Rand) inputtest.Form {
	var form inputtest.Form
	for form.Write == nil || form.Stage == inputtest.Written {
		list := formLists()[[]int{0, 0, 1, 1, 2, 2, 3, 3}[random.IntN(8)]]
		form = list[random.IntN(len(list))]
	}
	if form.Name != "plain" && random.IntN(2) == 0 {
		return form
	}
	offsets := []time.Duration{20 * time.Second, 3 * time.Minute, 2 * time.Hour, time.Duration(5+random.IntN(100_000)) * time.Second}
	by := offsets[random.IntN(len(offsets))] * time.Duration(1-2*random.IntN(2))
	return inputtest.ClockOff(random.IntN(12), by).Then(form)
}

// passage is a way in which files reach a check.
type passage struct {
	name  string
	check func(*testing.T, []inputtest.File) *outcome // returns nil if the files cannot come that way
}

var arrivals = []passage{{"files", asFiles}, {"pipe", asPipe}, {"followed", asFollowed}}

// bring checks files in this way, or else as they are.
func (p passage) bring(t *testing.T, files []inputtest.File) *outcome {
	if got := p.check(t, files); got != nil {
		return got
	}
	return asFiles(t, files)
}

func saveAll(t *testing.T, files []inputtest.File) (folder string, remove func()) {
	folder, err := os.MkdirTemp("", "anyway")
	require.NoError(t, err)
	require.NoError(t, inputtest.Save(folder, files))
	return folder, func() { os.RemoveAll(folder) }
}

func asFiles(t *testing.T, files []inputtest.File) *outcome {
	folder, remove := saveAll(t, files)
	defer remove()
	o := &outcome{}
	var err error
	o.reports, err = CheckFiles([]string{folder}, o.options())
	require.NoError(t, err)
	return o
}

// asPipe sends several files as a tar.
func asPipe(t *testing.T, files []inputtest.File) *outcome {
	text := files[0].Text
	if len(files) > 1 {
		text = inputtest.Tar(files)
	}
	o := &outcome{}
	o.reports = append(o.reports, CheckReader(bytes.NewReader(text), "<stdin>", o.options()))
	return o
}

// asFollowed runs the loop of live logs until it has read the files, and then interrupts it.
func asFollowed(t *testing.T, files []inputtest.File) *outcome {
	folder, remove := saveAll(t, files)
	defer remove()
	var inputs []*Input
	growing := true
	require.NoError(t, filepath.WalkDir(folder, func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			head, _ := pipe.HeadOf(path)
			growing = growing && pipe.HasLines(head, decode.Recogniser{})
			inputs = append(inputs, &Input{Name: path, Path: path, Folder: folder})
		}
		return err
	}))
	if !growing {
		return nil
	}
	o := &outcome{}
	j := New(inputs, nil, nil, FileChecks{})
	c := newLiveCheck(o.options(), func(p drive.Pass) { p.Watch(drive.Watcher{Found: o.found}) }, true)
	defer c.close()
	require.NoError(t, j.loop(t.Context(), c, time.Now()))
	results, err := c.end(true, time.Now())
	require.NoError(t, err)
	for _, r := range results {
		r.Report.Incomplete = strings.TrimPrefix(r.Report.Incomplete, "interrupted") // as for a signal that ends --follow
		o.reports = append(o.reports, r.Report)
	}
	return o
}

// outcome is the answer that a user gets.
type outcome struct{ witnessed }

func (o *outcome) options() drive.Options {
	note := func(text string) { o.notes = append(o.notes, text) }
	return drive.Options{Apart: note, Note: note}
}

func (o *outcome) String() string {
	var text []string
	for _, r := range o.reports {
		text = append(text, string(r.Summary.Verdict))
		for _, f := range r.Findings {
			text = append(text, f.Rule.ID)
		}
	}
	return fmt.Sprint(slices.Compact(text), o.accidents(), o.notes)
}

// details has a line for each report, finding and accident.
func (o *outcome) details() string {
	lines := slices.Clone(o.alarms)
	for _, r := range o.reports {
		lines = append(lines, fmt.Sprint(r.Summary.Verdict, " ", r.Files))
		for _, f := range r.Findings {
			lines = append(lines, fmt.Sprint(f.Rule.ID, " ", filepath.Base(f.Pos.String()), " ", f.Message))
		}
		if r.Story == nil {
			continue
		}
		for _, i := range r.Story.Incidents {
			if i.Kind.Accident() {
				lines = append(lines, fmt.Sprint(i.Text, i.Evidence))
			}
		}
	}
	return strings.Join(lines, "\n")
}

// accidents counts the servers with an incident after which data may be gone, by the kinds of those.
func (o *outcome) accidents() map[string]int {
	kinds, seen := map[string]int{}, map[string]bool{}
	for _, r := range o.reports {
		if r.Story == nil {
			continue
		}
		for _, i := range r.Story.Incidents {
			key := fmt.Sprint(i.Kind, i.Server, i.From.Time) // a copy that is checked by itself tells of it again
			if i.Kind.Accident() && !seen[key] {
				seen[key] = true
				kinds[string(i.Kind)] += 1 + len(i.With)
			}
		}
	}
	return kinds
}

// saysWhy reports whether the user learns why there is no verdict.
func (o *outcome) saysWhy() bool {
	return o.explains() || slices.ContainsFunc(o.reports, func(r *report.Report) bool {
		flawed := slices.ContainsFunc(r.Findings, func(f *report.Finding) bool { return f.Rule.Quality() })
		return flawed || r.Incomplete != "" || r.Lines.Unrecognised > 0
	})
}

// against says how an outcome differs from that of the plain logs, and whether it may.
func (o *outcome) against(plain *outcome) (kind string, right bool) {
	const violation, damaged, inconclusive = 1, 3, 4
	for kind, n := range o.accidents() {
		if n > plain.accidents()[kind] {
			return "an invented accident", false
		}
	}
	switch exit, want := report.ExitCodeOf(o.reports), report.ExitCodeOf(plain.reports); {
	case want != violation && (exit == violation || len(o.alarms) > 0):
		return "a false violation", false
	case exit == want:
		return "the same answer", true
	case exit != damaged && exit != inconclusive:
		return "a false pass", false
	case !o.saysWhy():
		return "no answer and no cause", false
	}
	return "no answer, with the cause", true
}
