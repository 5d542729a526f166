package main

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"flag"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/check"
)

// These tests edit the samples, and take them all the way to the finished report.

var (
	editRounds     = flag.Int("edits", 1, "how often the tests edit each sample")
	moreRecordings = flag.String("recordings", "", "edit the recordings in FOLDER/SYSTEM/RUN in place of the samples")
)

// sampleLogs are the text logs of one trace.
type sampleLogs struct {
	folder string
	names  []string
	logs   [][]string // the lines of each
	flags  []string   // that every command needs for them
}

// textSamples reads the samples that are text logs.
func textSamples(t testing.TB) (samples []sampleLogs) {
	folders, err := filepath.Glob("../../samples/*/*")
	if *moreRecordings != "" {
		folders, err = filepath.Glob(*moreRecordings + "/*/*")
	}
	require.NoError(t, err)
	return logsIn(t, folders)
}

func logsIn(t testing.TB, folders []string) (samples []sampleLogs) {
	isLog := regexp.MustCompile(`\.(log|ndjson|txt)(\.gz)?$`)
	for _, folder := range folders {
		s := sampleLogs{folder: folder}
		for _, pattern := range []string{"trace.*", "trace/*", "n?.log*"} {
			paths, _ := filepath.Glob(filepath.Join(folder, pattern))
			for _, path := range paths {
				if isLog.MatchString(path) {
					s.names = append(s.names, strings.TrimSuffix(filepath.Base(path), ".gz"))
					s.logs = append(s.logs, readLog(t, path))
				}
			}
		}
		if len(s.logs) > 0 && !strings.Contains(folder, "/spec/") {
			samples = append(samples, s)
		}
	}
	require.NotEmpty(t, samples)
	return samples
}

func readLog(t testing.TB, path string) []string {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	if strings.HasSuffix(path, ".gz") {
		z, err := gzip.NewReader(bytes.NewReader(text))
		require.NoError(t, err)
		text, err = io.ReadAll(z)
		require.NoError(t, err)
	}
	return strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
}

// write puts the logs into a new folder, and returns their paths.
func (s sampleLogs) write(t *testing.T) (paths []string) {
	folder := t.TempDir()
	for i, lines := range s.logs {
		path := filepath.Join(folder, s.names[i])
		require.NoError(t, os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o644))
		paths = append(paths, path)
	}
	return paths
}

var (
	digits         = regexp.MustCompile(`\d+`)
	aboutElections = regexp.MustCompile(`(?i)vot|elect|lead|primary|term\b|epoch|start`)
	word           = regexp.MustCompile(`[\w.:@-]+`)
)

// shortened returns a copy with the first few lines of each shape, so that an edit is likely to hit a line that matters.
// Past a limit it keeps only those about elections, which a talkative system prints long after its start.
func (s sampleLogs) shortened() sampleLogs {
	const perShape, chatter, most = 3, 100, 300
	short := sampleLogs{folder: s.folder, names: s.names}
	for _, lines := range s.logs {
		var kept []string
		seen := map[string]int{}
		for _, line := range lines {
			shape := strings.Map(withoutDigits, line[:min(len(line), 160)])
			seen[shape]++
			if seen[shape] <= perShape && len(kept) < most && (len(kept) < chatter || aboutElections.MatchString(line)) {
				kept = append(kept, line)
			}
		}
		short.logs = append(short.logs, kept)
	}
	return short
}

func withoutDigits(r rune) rune {
	if r >= '0' && r <= '9' {
		return -1
	}
	return r
}

var oddNumbers = []string{"0", "1", "2", "3", "7", "-1", "65536", "9007199254740991", "18446744073709551615", ""}

// edit makes one random change. text is what it may put into a line.
func (s sampleLogs) edit(r *rand.Rand, text string) {
	log, other := &s.logs[r.IntN(len(s.logs))], s.logs[r.IntN(len(s.logs))]
	if len(*log) == 0 || len(other) == 0 {
		return
	}
	at, foreign := r.IntN(len(*log)), other[r.IntN(len(other))]
	line := &(*log)[at]
	switch r.IntN(9) {
	case 0:
		*log = slices.Delete(*log, at, min(len(*log), at+1+r.IntN(40)))
	case 1:
		*log = (*log)[at:]
	case 2:
		*log = slices.Insert(*log, at, foreign)
	case 3:
		*log = slices.Concat(*log, other)
	case 4:
		*line = (*line)[:r.IntN(len(*line)+1)]
	case 5:
		*line = strings.Replace(*line, pick(r, word, *line), text, 1)
	case 6:
		*line = strings.Replace(*line, pick(r, word, *line), pick(r, word, foreign), 1)
	case 7: // a server or a group gets the name of another, or none
		from, to := pick(r, word, *line), pick(r, word, foreign)
		for i := at; i < len(*log) && from != ""; i++ {
			(*log)[i] = strings.ReplaceAll((*log)[i], from, to)
		}
	case 8:
		if all := digits.FindAllStringIndex(*line, -1); len(all) > 0 {
			n := all[r.IntN(len(all))]
			*line = (*line)[:n[0]] + oddNumbers[r.IntN(len(oddNumbers))] + (*line)[n[1]:]
		}
	}
}

// pick returns a random match in a line, or "".
func pick(r *rand.Rand, re *regexp.Regexp, line string) string {
	all := re.FindAllString(line, -1)
	if len(all) == 0 {
		return ""
	}
	return all[r.IntN(len(all))]
}

// reports are the commands that between them print all that is known of a trace.
var reports = [][]string{
	{"check", "-v", "-o", "text", "-o", "json=" + os.DevNull, "-o", "markdown=" + os.DevNull},
	{"check", "-o", "html"},
	{"timeline", "--all"},
}

// fuzzSeeds are the shortened samples, synthetic traces for the adapters that have no sample in text, and the lines with
// which each mapping tests its patterns.
func fuzzSeeds(t testing.TB) []sampleLogs {
	if allSeeds == nil {
		allSeeds = readSeeds(t)
	}
	return allSeeds
}

var allSeeds []sampleLogs // once [fuzzSeeds] has read them

func readSeeds(t testing.TB) (seeds []sampleLogs) {
	for _, s := range slices.Concat(textSamples(t), logsIn(t, []string{"testdata/seeds/rpc", "testdata/seeds/kraft-metadata"})) {
		seeds = append(seeds, s.shortened())
	}
	for _, m := range mapping.Shipped() {
		s := sampleLogs{folder: "the tests of " + m.Name, names: []string{"k1.log"}, logs: [][]string{nil}, flags: []string{"-a", m.Name}}
		for _, test := range m.Tests {
			s.logs[0] = append(s.logs[0], test.Lines...)
		}
		seeds = append(seeds, s)
	}
	return seeds
}

// TestSeedsReachEveryAdapter: each adapter and mapping takes steps or tells a story in some seed of FuzzReport.
func TestSeedsReachEveryAdapter(t *testing.T) {
	left := check.AdapterNames()
	for _, s := range fuzzSeeds(t) {
		if system := filepath.Base(filepath.Dir(s.folder)); s.flags != nil || system != "seeds" && !slices.Contains(left, system) {
			continue
		}
		out, _, _ := tracecheck(t, append([]string{"check", "-q", "-o", "json"}, s.write(t)...)...)
		var doc struct {
			Traces []struct {
				Adapter string
				Lines   struct{ Checked int }
				Story   struct{ Head []any }
			}
		}
		require.NoError(t, json.Unmarshal([]byte(out), &doc), s.folder)
		for _, trace := range doc.Traces {
			if cmp.Or(trace.Lines.Checked, len(trace.Story.Head)) > 0 {
				left = slices.DeleteFunc(left, func(name string) bool { return name == trace.Adapter })
			}
		}
	}
	require.Empty(t, left)
}

// FuzzReport edits a sample of any adapter or mapping. Whatever its lines say, no report may crash.
func FuzzReport(f *testing.F) {
	samples := fuzzSeeds(f)
	for i := range samples {
		for round := range *editRounds {
			f.Add(uint16(i), uint64(i+round*len(samples)), uint8(1+(i+round)%40), "x")
		}
	}
	f.Fuzz(func(t *testing.T, which uint16, seed uint64, edits uint8, text string) {
		s := samples[int(which)%len(samples)]
		s.logs = slices.Clone(s.logs)
		for i := range s.logs {
			s.logs[i] = slices.Clone(s.logs[i])
		}
		r := rand.New(rand.NewPCG(seed, 0))
		for range edits % 48 {
			s.edit(r, text)
		}
		command := reports[r.IntN(len(reports))]
		_, stderr, code := tracecheck(t, slices.Concat(command, s.flags, s.write(t))...)
		require.NotEqual(t, 5, code, "%s %v: %s", s.folder, command, stderr)
	})
}

// TestExcerptsOfRecordings cuts the recordings of runs without an accident, as people do who collect logs: a log begins
// late, ends early, is missing, or went through grep. What is left must not show a violation.
func TestExcerptsOfRecordings(t *testing.T) {
	for _, s := range textSamples(t) {
		truth, err := os.ReadFile(filepath.Join(s.folder, "truth.txt"))
		if err != nil || bytes.Contains(truth, []byte("ACCIDENT")) {
			continue
		}
		for seed := range uint64(*editRounds) {
			excerpt, how := s.excerpt(rand.New(rand.NewPCG(seed, uint64(len(truth)))))
			out, _, code := tracecheck(t, append([]string{"check", "-q"}, excerpt.write(t)...)...)
			if code == 1 || code == 5 {
				t.Errorf("%s, seed %d, %v: exit %d\n%s", s.folder, seed, how, code, out)
			}
		}
	}
}

var searches = []string{`(?i)leader|primary`, `(?i)vot|elect`, `(?i)term`, `(?i)raft|repl|queue`}

func (s sampleLogs) excerpt(r *rand.Rand) (excerpt sampleLogs, how []string) {
	search := regexp.MustCompile(searches[r.IntN(len(searches))])
	grep := r.IntN(3) == 0
	for i, lines := range s.logs {
		from, to := r.IntN(len(lines)+1), r.IntN(len(lines)+1)
		way := []string{"whole", "begins late", "ends early", "has a gap", "missing"}[r.IntN(5)]
		switch {
		case way == "begins late":
			lines = lines[from:]
		case way == "ends early":
			lines = lines[:to]
		case way == "has a gap":
			lines = slices.Concat(lines[:min(from, to)], lines[max(from, to):])
		case way == "missing" && i > 0:
			continue
		}
		if grep {
			lines = slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return !search.MatchString(line) })
			way += ", grep " + search.String()
		}
		excerpt.names, excerpt.logs = append(excerpt.names, s.names[i]), append(excerpt.logs, lines)
		how = append(how, s.names[i]+" "+way)
	}
	return excerpt, how
}
