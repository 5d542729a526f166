package live

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/dev/inputtest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/story"
)

// The tests in this file take the flags of TestAnyWay.

// soundLogs are those of a cluster in which no rule was broken, and no server lost data.
type soundLogs struct {
	label, adapter string
	files          []inputtest.File
	first, last    time.Time
}

func soundRecordings(t *testing.T) (all []soundLogs) {
	for _, folder := range recordedFolders(t) {
		files, err := inputtest.Read(folder)
		require.NoError(t, err)
		plain := asFiles(t, files)
		r := plain.reports[0]
		first, last := inputtest.Span(files)
		isSound := len(plain.reports) == 1 && r.Summary.Violations+r.Summary.Open+r.Summary.Alarms == 0 && len(plain.accidents()) == 0
		if isSound && plain.changes() == "" && r.Story != nil && r.Summary.Account == nil && !first.IsZero() {
			all = append(all, soundLogs{strings.TrimPrefix(filepath.ToSlash(folder), "../../../"), r.Adapter, files, first, last})
		}
	}
	require.Greater(t, len(all), 10)
	return all
}

// changes returns a next step that changes something, or "".
func (o *outcome) changes() string {
	for _, r := range o.reports {
		if r.Story == nil {
			continue
		}
		if r.Story.NextChanges {
			return r.Story.Next
		}
		for _, i := range r.Story.Incidents {
			if i.NextChanges {
				return i.Text + " " + i.Next
			}
		}
	}
	return ""
}

// twoClusters is a bundle with the logs of two.
type twoClusters struct {
	name   string
	a, b   []inputtest.File
	stated bool // only --cluster can tell them apart
}

// drawTwoClusters puts the logs of two clusters into one bundle. Each may begin at any time, and lack some servers.
func drawTwoClusters(random *rand.Rand, a, b soundLogs) twoClusters {
	startsWithA := a.first.Sub(b.first).Truncate(time.Second)
	afterA := a.last.Sub(b.first).Truncate(time.Second) + []time.Duration{10 * time.Second, 5 * time.Minute, 26 * time.Hour}[random.IntN(3)]
	filesA, filesB := someOf(random, a), someOf(random, b)
	two := twoClusters{a: filesA}
	layouts := [][2]string{{"a/%s", "b/%s"}, {"a-%s", "b-%s"}, {"%s.d/a.log", "%s.d/b.log"}}
	switch random.IntN(4) {
	case 0:
		two.name, two.b = "other addresses, at once", inputtest.Elsewhere(inputtest.Later(filesB, startsWithA))
		two.stated = !namesAddresses(a) // then only its ids could tell a cluster from another
	case 1:
		two.name, two.b = "one after the other", inputtest.Later(filesB, afterA)
		layouts = append(layouts, [2]string{"%s.1", "%s"})
	case 2:
		two.name, two.a, two.b = "each id twice at once", a.files, inputtest.Later(b.files, startsWithA)
	case 3:
		two.name, two.b, two.stated = "at once", inputtest.Later(filesB, startsWithA), true
	}
	if a.label == b.label { // two clusters never draw the same ids
		two.b = redrawUUIDs(two.b)
	}
	layout := layouts[random.IntN(len(layouts))]
	two.a, two.b = inputtest.Renamed(two.a, layout[0]), inputtest.Renamed(two.b, layout[1])
	two.name += " in " + layout[1]
	return two
}

var uuid = regexp.MustCompile(`-[0-9a-f]{4}-[0-9a-f]{12}\b`)

func redrawUUIDs(files []inputtest.File) []inputtest.File {
	if slices.ContainsFunc(files, func(f inputtest.File) bool { return uuid.Match(f.Text) }) {
		return inputtest.Redrawn(files)
	}
	return files
}

// namesAddresses reports whether the servers of a system say in their steps where they are, or have ids that follow from that.
func namesAddresses(r soundLogs) bool {
	return r.adapter == "etcd-server" || r.adapter == "hashicorp"
}

func someOf(random *rand.Rand, r soundLogs) []inputtest.File {
	files := r.files
	if random.IntN(3) > 0 {
		files = inputtest.Since(files, r.first.Add(time.Duration(random.Float64()*0.8*float64(r.last.Sub(r.first)))))
	}
	if len(files) > 1 && random.IntN(3) == 0 {
		files = slices.Clone(files)
		random.Shuffle(len(files), func(i, k int) { files[i], files[k] = files[k], files[i] })
		files = files[:1+random.IntN(len(files)-1)]
	}
	return files
}

// TestTwoClusters: the logs of different clusters, in any layout and from any point on, give no violation and no advice that
// changes something, as files or followed. Each answer to a question runs, and that question is then not asked again.
func TestTwoClusters(t *testing.T) {
	if testing.Short() {
		t.Skip("it is a search; make test-long runs it")
	}
	match, sound := regexp.MustCompile(*anywayMatch), soundRecordings(t)
	questions := 0
	for _, a := range sound {
		alike := slices.DeleteFunc(slices.Clone(sound), func(b soundLogs) bool { return b.adapter != a.adapter })
		for run := range 2 * *anywayRuns {
			random := seeded(fmt.Sprint(a.label, *anywaySeed, run))
			b := alike[random.IntN(len(alike))]
			two := drawTwoClusters(random, a, b)
			name := fmt.Sprintf("%s and %s: %s, run %d", a.label, b.label, two.name, run)
			if !match.MatchString(name) {
				continue
			}
			asked, wrong := two.try(t)
			if questions += asked; wrong != "" {
				t.Errorf("%s: %s", name, wrong)
			}
			if wrong != "" && *anywayKeep != "" {
				require.NoError(t, inputtest.Save(filepath.Join(*anywayKeep, unfitForName.ReplaceAllString(name, "_")), slices.Concat(two.a, two.b)))
			}
		}
	}
	t.Logf("%d questions were answered", questions)
	require.True(t, questions > 0 || *anywayMatch != "")
}

// runsNamedAsPieces returns two runs. Only the terms of n2 begin again, and so show that the other servers' files may be of two too.
func runsNamedAsPieces(t *testing.T) []inputtest.File {
	a, err := inputtest.Read("../../../" + mistakes + "etcd-voter-never-starts")
	require.NoError(t, err)
	b, err := inputtest.Read("../../../story/testdata/recordings/etcd-faults")
	require.NoError(t, err)
	_, end := inputtest.Span(a)
	beginning, _ := inputtest.Span(b)
	b = inputtest.Later(b, end.Sub(beginning).Truncate(time.Second)+10*time.Second)
	minute := end.Truncate(time.Minute)
	a, b = inputtest.Since(a, minute.Add(12429*time.Millisecond)), inputtest.Since(b, minute.Add(40582*time.Millisecond))
	return slices.Concat(inputtest.Renamed(a, "%s.1"), b)
}

func TestRunsNamedAsPieces(t *testing.T) {
	followed := asFollowed(t, runsNamedAsPieces(t))
	require.Contains(t, followed.details(), "I01")
	require.Equal(t, replay.Inconclusive, report.VerdictOf(followed.reports))
	require.Empty(t, followed.alarms)
}

// TestJournalsRotatedDaily follows a real run of Vault, whose times are stretched. The middle piece of n3 has no id, and days lie between the pieces.
func TestJournalsRotatedDaily(t *testing.T) {
	files, err := inputtest.Read("testdata/rotated-daily")
	require.NoError(t, err)
	followed := asFollowed(t, files)
	require.Len(t, followed.reports, 1)
	require.Equal(t, replay.Conforms, report.VerdictOf(followed.reports))

	files, err = inputtest.Read("../../testdata/rotated-at-new-year/wiped")
	require.NoError(t, err)
	followed = asFollowed(t, files)
	require.Len(t, followed.reports, 1)
	require.True(t, slices.ContainsFunc(followed.reports[0].Story.Incidents, func(i *story.Incident) bool { return i.Kind == story.Wiped }))
}

// TestSlowFileIsPlacedFirst: on a busy machine, any one file may be read after the others have formed their cluster.
func TestSlowFileIsPlacedFirst(t *testing.T) {
	files := runsNamedAsPieces(t)
	for slow := range files {
		s := newSimulation(t, drive.Options{})
		read := func(f inputtest.File) {
			d := &delivery{from: s.feedOf(f.Name)}
			for k, line := range strings.Split(strings.TrimSpace(string(f.Text)), "\n") {
				d.lines = append(d.lines, prefixedLine{Record: ingest.Record{Data: []byte(line), Ref: ingest.MakeRef(0, uint64(k+1))}})
			}
			require.NoError(t, s.take(d, s.now))
		}
		s.feedOf(files[slow].Name).behind = true
		for _, f := range slices.Concat(files[:slow], files[slow+1:]) {
			read(f)
		}
		s.waitUntil(2 * hold)
		read(files[slow])
		s.waitUntil(10 * hold)
		require.Empty(t, s.interrupt().alarms, files[slow].Name)
	}
}

// TestRunsBridgedByOneServer: only n2 has a log in both runs, and that these are pieces of one log is a guess.
func TestRunsBridgedByOneServer(t *testing.T) {
	const n1, n2, n3 = "5783384be9eeae8f", "1abae318bc589329", "ddc94412dde9164d"
	file := func(name string, day int, lines ...string) (f inputtest.File) {
		for _, line := range lines {
			f.Text = fmt.Appendf(f.Text, "raft2026/12/%d 19:48:54 INFO: %s\n", day, line)
		}
		f.Name = name
		return f
	}
	wins := func(winner, voter string) []string {
		return []string{
			winner + " became candidate at term 4",
			winner + " received MsgVoteResp from " + voter + " at term 4",
			winner + " became leader at term 4",
		}
	}
	follows := func(leader string) []string {
		return []string{
			n2 + " [term: 3] received a MsgApp message with higher term from " + leader + " [term: 4]",
			n2 + " became follower at term 4",
		}
	}
	_, wrong := twoClusters{
		a: []inputtest.File{file("n1.log.1", 26, wins(n1, n2)...), file("n2.log.1", 26, follows(n1)...)},
		b: []inputtest.File{file("n3.log", 27, wins(n3, n1)...), file("n2.log", 27, follows(n3)...)},
	}.try(t)
	require.Empty(t, wrong)
}

// try checks a bundle, and returns how many questions it has answered, and what is wrong.
func (two twoClusters) try(t *testing.T) (questions int, wrong string) {
	files := slices.Concat(two.a, two.b)
	folder, remove := saveAll(t, files)
	defer remove()
	var flags []string
	for i, f := range files {
		if two.stated {
			flags = append(flags, "--cluster", fmt.Sprintf("%t=%s", i < len(two.a), filepath.Join(folder, f.Name)))
		}
	}
	got := withFlags(t, folder, flags)
	outcomes := map[string]*outcome{"as files": got}
	if !two.stated {
		outcomes["followed"] = asFollowed(t, files)
	}
	for way, o := range outcomes {
		if o == nil {
			continue
		}
		if report.VerdictOf(o.reports) == replay.Violation || len(o.alarms) > 0 {
			return 0, "a violation, " + way + "\n" + o.details()
		}
		if step := o.changes(); step != "" {
			return 0, "advice that changes something, " + way + ": " + step
		}
	}
	for _, question := range got.questions() {
		for _, answer := range question.Answers {
			questions++
			again := withFlags(t, folder, slices.Concat(flags, answer.Flags)).questions()
			if slices.ContainsFunc(again, func(other assume.Assumption) bool { return other.Text == question.Text }) {
				return questions, fmt.Sprintf("%q is asked again after %q", question.Text, answer.Flags)
			}
		}
	}
	return questions, ""
}

// withFlags checks a folder with some --node and --cluster.
func withFlags(t *testing.T, folder string, flags []string) *outcome {
	o := &outcome{}
	options := o.options()
	options.Servers, options.Clusters = map[string]string{}, map[string]string{}
	for pair := range slices.Chunk(flags, 2) {
		name, path, _ := strings.Cut(pair[1], "=")
		map[string]map[string]string{"--node": options.Servers, "--cluster": options.Clusters}[pair[0]][path] = name
	}
	var err error
	o.reports, err = CheckFiles([]string{folder}, options)
	require.NoError(t, err, flags)
	return o
}

// questions returns the first few guesses that decide something, and that an option can settle.
func (o *outcome) questions() (all assume.List) {
	for _, r := range o.reports {
		all = append(all, r.Assumed.MayHide()...)
		for _, f := range r.Findings {
			all = append(all, f.RestsOn...)
		}
		if r.Story != nil {
			for _, i := range r.Story.Incidents {
				all = append(all, i.RestsOn...)
			}
		}
	}
	all = slices.DeleteFunc(all, func(a assume.Assumption) bool { return a.Answers == nil })
	all = slices.CompactFunc(all, func(a, b assume.Assumption) bool { return a.Text == b.Text })
	return all[:min(len(all), 2)]
}

// TestFurtherAlarm: one more line with an alarm changes no other finding, be it certain or rest on a guess.
func TestFurtherAlarm(t *testing.T) {
	const alarm = "etcdserver: read-only range request with response \"\" took (5µs) to execute, err is etcdserver: corrupt cluster\n"
	others := func(o *outcome) (all []string) {
		for _, r := range o.reports {
			for _, f := range r.Findings {
				if !f.Rule.Alarm() && !f.Rule.Quality() {
					all = append(all, fmt.Sprint(f.Verdict(), f.Rule.ID, filepath.Base(f.Pos.String())))
				}
			}
		}
		return all
	}
	classes := map[bool]int{}
	for _, folder := range []string{mistakes + "etcd-removed-id-returns", mistakes + "etcd-all-wiped", "story/testdata/recordings/etcd-faults"} {
		files, err := inputtest.Read(filepath.Join("../../..", folder))
		require.NoError(t, err)
		twoRuns := slices.Concat(files[:1], inputtest.Later(files[:1], 24*time.Hour+8*time.Minute), files[1:])
		twoRuns[1].Name = "later-" + twoRuns[1].Name
		for _, bundle := range [][]inputtest.File{files, twoRuns} {
			before := others(asFiles(t, bundle))
			alarmed := slices.Clone(bundle)
			alarmed[0].Text = slices.Concat(alarmed[0].Text, []byte(alarm))
			after := asFiles(t, alarmed)
			require.Contains(t, after.String(), "A04", folder)
			require.Equal(t, before, others(after), folder)
			classes[len(before) > 0]++
		}
	}
	require.NotZero(t, classes[true], "no bundle has a finding")
}

// TestUnreadableLog: a violation does not become a pass if one of its logs cannot be read.
func TestUnreadableLog(t *testing.T) {
	if testing.Short() {
		t.Skip("it is a search; make test-long runs it")
	}
	tried := 0
	for _, folder := range recordedFolders(t) {
		files, err := inputtest.Read(folder)
		require.NoError(t, err)
		if report.VerdictOf(asFiles(t, files).reports) != replay.Violation {
			continue
		}
		random := seeded(fmt.Sprint(folder, *anywaySeed))
		for i, f := range files {
			noise := make([]byte, 4096)
			for k := range noise {
				noise[k] = byte(random.Uint32())
			}
			spoilt := slices.Clone(files)
			spoilt[i].Text = [][]byte{noise, slices.Concat([]byte("\x1f\x8b\x08\x00"), noise), slices.Concat(f.Text[:len(f.Text)/8], noise)}[random.IntN(3)]
			got := asFiles(t, spoilt)
			require.NotZero(t, report.ExitCodeOf(got.reports), "%s without %s\n%s", folder, f.Name, got.details())
			tried++
		}
	}
	require.Greater(t, tried, 5)
}
