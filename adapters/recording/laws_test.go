package recording_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/dev/corpus"
	"github.com/tracecheck/tracecheck/replay"
)

var (
	lawSeed   = flag.Uint64("law-seed", 1, "the seed of TestLaws")
	lawRounds = flag.Int("law-rounds", 0, "in how many ways TestLaws writes each run; by default 150, or 9 with -short")
	lawKeep   = flag.String("law-keep", "", "the folder in which TestLaws keeps each recording that breaks a law")
)

// TestLaws writes legal and faulty runs in other ways, which it composes at random from those in rewrites_test.go. A recording that
// shows the same must get the same verdict and stalls. The other laws are the values of [law].
func TestLaws(t *testing.T) {
	rounds := *lawRounds
	if rounds == 0 {
		rounds = map[bool]int{true: 9, false: 150}[testing.Short()]
	}
	for _, path := range runsForLaws(t) {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".ndjson.gz"), func(t *testing.T) {
			text := readLines(t, path)
			want := newRun(t, text, nil).answer(t, t.TempDir())
			for round := range rounds {
				r := newRun(t, text, rand.New(rand.NewPCG(*lawSeed+adapters.Hash(t.Name()), uint64(round))))
				law := lawOfRound[round%len(lawOfRound)]
				ways := r.compose(law)
				folder := t.TempDir()
				got := r.answer(t, folder)
				if !assert.True(t, want.allows(got, law), "round %d, %s: %v %v became %v %v\n%.600s",
					round, ways, want.verdicts, want.stalls, got.verdicts, got.stalls, got.text) {
					keep(t, folder, round)
				}
			}
		})
	}
}

func runsForLaws(t *testing.T) (paths []string) {
	patterns := []string{"testdata/libraries/*.gz", "testdata/calls/*.gz"}
	for _, folder := range []string{"libraries", "suites", "students"} {
		patterns = append(patterns, corpus.Path("traces/"+folder+"/*.ndjson.gz"))
	}
	for _, pattern := range patterns {
		found, _ := filepath.Glob(pattern)
		paths = append(paths, found...)
	}
	require.NotEmpty(t, paths)
	return paths
}

// readLines returns the first lines of a recording. The beginning of a run is a run too.
func readLines(t *testing.T, path string) (lines [][]byte) {
	const most = 600
	src, err := ingest.Open(path, 0)
	require.NoError(t, err)
	defer src.Close()
	for rec := new(ingest.Record); len(lines) < most && src.Next(rec); {
		lines = append(lines, bytes.Clone(rec.Data))
	}
	return lines
}

func keep(t *testing.T, folder string, round int) {
	if *lawKeep != "" {
		require.NoError(t, os.CopyFS(filepath.Join(*lawKeep, fmt.Sprint(filepath.Base(t.Name()), "-", round)), os.DirFS(folder)))
	}
}

// answer is what the laws compare.
type answer struct {
	verdicts []replay.Verdict // of each trace
	broken   []string         // the rules of the violations, in their order
	stalls   []string         // what each says, and how many terms without a leader end the run
	text     string

	repeatsCall bool
}

// law says which answers a rewritten run may get.
type law int

const (
	showsSame law = iota // the verdict, the first broken rule and the stalls stay
	harmless             // a legal run conforms, and a faulty one does not
	unclear              // a legal run is not accused, and a faulty one does not conform
	allowed              // a legal run conforms; a fault may be out of sight
	showsLess            // a legal run is not accused; a fault may be out of sight
)

var lawOfRound = []law{showsSame, showsSame, showsLess, showsSame, showsSame, showsLess, harmless, unclear, allowed}

// allows reports whether another recording of the same run may get an answer.
func (a answer) allows(other answer, by law) bool {
	isLegal := a.verdicts[0] == replay.Conforms
	passes := !slices.ContainsFunc(other.verdicts, func(v replay.Verdict) bool { return v != replay.Conforms })
	switch {
	case by == showsLess, by == unclear && isLegal:
		return !isLegal || other.broken == nil
	case by == allowed:
		return !isLegal || passes
	case by != showsSame:
		return passes == isLegal
	case a.broken != nil && !slices.Contains(other.broken, a.broken[0]):
		return false
	case other.repeatsCall: // waits then seem shorter
		return slices.Equal(a.verdicts, other.verdicts) && len(other.stalls) <= len(a.stalls)
	}
	return slices.Equal(a.verdicts, other.verdicts) && slices.Equal(a.stalls, other.stalls)
}

// run is a recording that is being rewritten.
type run struct {
	*rand.Rand
	header state
	lines  []state

	// How it is written down.
	options       check.Options
	spell         func(key string) string
	shufflesKeys  bool
	space, ending string
	preamble      string                // what stands before each header
	fileOf        func(line int) string // nil for one file
	repeatsHeader bool                  // in each rotated piece
}

func newRun(t *testing.T, text [][]byte, random *rand.Rand) *run {
	r := &run{Rand: random, ending: "\n", spell: func(key string) string { return key }}
	for _, line := range text {
		var s state
		d := json.NewDecoder(bytes.NewReader(line))
		d.UseNumber()
		require.NoError(t, d.Decode(&s))
		r.lines = append(r.lines, s)
	}
	r.header, r.lines = r.lines[0], r.lines[1:]
	return r
}

// compose applies one rewrite of a law and a few that show the same, and returns their names.
func (r *run) compose(by law) (names []string) {
	ofLaw := slices.DeleteFunc(slices.Clone(rewrites), func(w rewriting) bool { return w.law != by })
	first := pick(r, ofLaw...).name
	for _, w := range rewrites {
		isChosen := w.name == first || w.law == showsSame && r.IntN(6) == 0
		if isChosen && (w.applies == nil || w.applies(r)) {
			w.change(r)
			names = append(names, "<"+w.name+">")
		}
	}
	return names
}

// answer writes the run into a folder, and checks that.
func (r *run) answer(t *testing.T, folder string) (a answer) {
	var paths []string
	for name, text := range r.files() {
		paths = append(paths, filepath.Join(folder, name))
		require.NoError(t, os.WriteFile(filepath.Join(folder, name), text, 0o600))
	}
	slices.Sort(paths)
	a.repeatsCall = r.repeatsCall()
	reports, err := check.All(t.Context(), check.Paths(paths), r.options)
	require.NoError(t, err)
	for _, report := range reports {
		a.verdicts, a.text = append(a.verdicts, report.Summary.Verdict), a.text+describe(report)+"\n"
		a.stalls = append(a.stalls, stallsOf(report.Summary)...)
		for _, f := range report.Findings {
			if !f.Open && !f.Rule.Quality() {
				a.broken = append(a.broken, f.Rule.ID)
			}
		}
	}
	return a
}

// repeatsCall reports whether two calls in a row are equal, even in their stamps. The reader takes the second for a copy.
func (r *run) repeatsCall() bool {
	for i, line := range r.lines[min(1, len(r.lines)):] {
		hasStamp := cmp.Or(line["time"], line["@timestamp"], line["seq"]) != nil
		if hasStamp && line["call"] != nil && reflect.DeepEqual(line, r.lines[i]) {
			return true
		}
	}
	return false
}

// stallsOf leaves out the reasons that rest on times, because the rewrites invent those. TestWastedTerms in package stall keeps them.
func stallsOf(s *replay.Summary) (all []string) {
	for _, stall := range s.Stalls {
		if !strings.Contains(stall.Seen, " just ") {
			all = append(all, stall.Seen)
		}
	}
	slices.Sort(all)
	return append(all, fmt.Sprint(s.LeaderlessTerms))
}

func (r *run) files() map[string][]byte {
	files, begun := map[string][]byte{}, map[string]bool{}
	for i, line := range r.lines {
		name := "trace.ndjson"
		if r.fileOf != nil {
			name = r.fileOf(i)
		}
		log := ingest.PieceOf(name).Log
		if needsHeader := !begun[log] || r.repeatsHeader && files[name] == nil; needsHeader && r.header != nil {
			files[name] = append(r.encode([]byte(r.preamble), r.header), r.ending...)
		}
		files[name], begun[log] = append(r.encode(files[name], line), r.ending...), true
	}
	return files
}

func (r *run) encode(text []byte, value any) []byte {
	separate := func(i int) {
		if i > 0 {
			text = append(text, ","+r.space...)
		}
	}
	switch value := value.(type) {
	case state:
		keys := slices.Sorted(maps.Keys(value))
		if r.shufflesKeys {
			r.Shuffle(len(keys), func(i, j int) { keys[i], keys[j] = keys[j], keys[i] })
		}
		text = append(text, '{')
		for i, key := range keys {
			separate(i)
			text = r.encode(append(text, `"`+r.spell(key)+`":`+r.space...), value[key])
		}
		return append(text, '}')
	case []any:
		text = append(text, '[')
		for i, item := range value {
			separate(i)
			text = r.encode(text, item)
		}
		return append(text, ']')
	}
	plain, _ := json.Marshal(value)
	return append(text, plain...)
}
