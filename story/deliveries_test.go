package story_test

import (
	"flag"
	"fmt"
	"math"
	"math/rand"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

var (
	deliveries = flag.Int("deliveries", 4, "how many bad deliveries of each recording to try; -short tries one")
	failures   = flag.String("failures", "", "keep the deliveries that fail in this folder")
)

// A stream is the lines of one server, as a tool delivers them.
type stream struct {
	pod   string
	lines []timedLine
}

type timedLine struct {
	text   string
	at     int64 // a line without a time has that of the next one
	starts bool  // it is the first line of a process
}

// mishaps are the ways in which streams are delivered badly. The last is all of them at once.
var mishaps = []struct {
	name                   string
	isLate, ends, isResent bool
}{
	{name: "ends with its process", ends: true},
	{name: "repeats its lines", isResent: true},
	{name: "starts late", isLate: true},
	{name: "has all mishaps", isLate: true, ends: true, isResent: true},
}

// TestBadDeliveries: up to any moment of a real recording, streams that start late, end with their process or repeat their old lines
// give the health of the whole logs, or unknown.
func TestBadDeliveries(t *testing.T) {
	tries, known := *deliveries, 0
	if testing.Short() {
		tries = 1
	}
	truths := truthFiles(t)
	for n, path := range truths {
		streams := streamsOf(logsBeside(t, path))
		for k := *seed; k < *seed+int64(tries); k++ {
			random := rand.New(rand.NewSource(k<<16 + int64(n)))
			mishap := mishaps[(int(k)+n)%len(mishaps)]
			first, last := extentOf(streams)
			now := last - random.Int63n((last-first)*3/4)*int64(random.Intn(2))
			since := first + random.Int63n(now-first)
			var whole, bad []stream
			for _, s := range streams {
				s = s.between(first, now)
				whole = append(whole, s)
				if mishap.isLate {
					s = s.between(since, now)
				}
				if mishap.ends {
					s = s.untilRestart()
				}
				if mishap.isResent {
					s = s.resent(random)
				}
				bad = append(bad, s)
			}
			got := healthIn(checkStreams(t, bad))
			if got.word == health.Unknown {
				continue
			}
			known++
			reports := checkStreams(t, whole)
			want := healthIn(reports)
			isDoubtedForThePast := mishap.isLate && want.word == health.Unknown && slices.ContainsFunc(reports, hasViolation)
			if !got.fits(want) && !isDoubtedForThePast && !got.fits(healthIn(checkStreams(t, upToLastLine(whole, bad)))) {
				t.Errorf("%s, seed %d: each stream %s: got %v, want %v", filepath.Dir(path), k, mishap.name, got, want)
				keep(t, fmt.Sprint(filepath.Base(filepath.Dir(filepath.Dir(path))), "-", filepath.Base(filepath.Dir(path)), "-", k), whole, bad)
			}
		}
	}
	t.Logf("%d of %d deliveries show the health", known, len(truths)*tries)
	require.Greater(t, 4*known, len(truths)*tries, "the deliveries show too little to prove anything")
}

// upToLastLine returns whole streams up to the last line that was delivered of them. Once all streams have ended, nothing tells the
// reader that time goes on.
func upToLastLine(whole, delivered []stream) []stream {
	_, last := extentOf(delivered)
	return upTo(whole, last)
}

// fits reports whether an outcome is that of the whole logs. It may count on fewer members.
func (o outcome) fits(whole outcome) bool {
	return o.word == whole.word && (o.spare <= whole.spare || whole.spare < 0)
}

func streamsOf(files []file) (streams []stream) {
	for _, f := range files {
		s := stream{pod: strings.Split(filepath.Base(f.name), ".")[0], lines: make([]timedLine, len(f.lines))}
		var stamps ingest.Stamps
		var next int64
		for k, text := range slices.Backward(f.lines) {
			if stamp, isDated := stamps.Read([]byte(text)); isDated {
				next = stamp.Time
			}
			s.lines[k] = timedLine{text: strings.TrimSuffix(text, "\n"), at: next}
		}
		for k := range s.lines {
			if s.lines[k].at == 0 && k > 0 { // the log ends without a time
				s.lines[k].at = s.lines[k-1].at
			}
		}
		s.markStarts()
		streams = append(streams, s)
	}
	return streams
}

// markStarts marks the first line of each process. A few warnings may come before the line that says that it starts.
func (s stream) markStarts() {
	const preamble = int64(500 * time.Millisecond)
	for k, line := range s.lines {
		if note, _ := adapters.FindTrouble([]byte(line.text)); note.Kind == spec.ProcessStarts {
			for k > 0 && line.at-s.lines[k-1].at < preamble {
				k--
			}
			s.lines[k].starts = true
		}
	}
}

func extentOf(streams []stream) (first, last int64) {
	first = math.MaxInt64
	for _, s := range streams {
		for _, line := range s.lines {
			first, last = min(first, line.at), max(last, line.at)
		}
	}
	return first, last
}

func (s stream) between(from, to int64) stream {
	firstAfter := func(t int64) int {
		return slices.IndexFunc(append(slices.Clip(s.lines), timedLine{at: t + 1}), func(l timedLine) bool { return l.at > t })
	}
	return stream{s.pod, s.lines[firstAfter(from-1):firstAfter(to)]}
}

// untilRestart ends a stream with its first process, as kubectl logs -f does.
func (s stream) untilRestart() stream {
	for k, line := range s.lines {
		if line.starts && line.at-s.lines[0].at > int64(time.Second) {
			return stream{s.pod, s.lines[:k]}
		}
	}
	return s
}

// resent breaks a stream somewhere, and attaches it again from the start of its process, as a loop around kubectl logs -f does.
func (s stream) resent(random *rand.Rand) stream {
	broken := random.Intn(len(s.lines) + 1)
	from := max(0, broken-1)
	for from > 0 && !s.lines[from].starts {
		from--
	}
	return stream{s.pod, slices.Concat(s.lines[:broken], s.lines[from:])}
}

func joined(streams []stream) []byte {
	var text []byte
	for _, s := range streams {
		for _, line := range s.lines {
			text = fmt.Appendf(text, "[pod/%s/server] %s\n", s.pod, line.text)
		}
	}
	return text
}

func checkStreams(t *testing.T, streams []stream) []*report.Report {
	path := filepath.Join(t.TempDir(), "pods.log")
	require.NoError(t, os.WriteFile(path, joined(streams), 0o644))
	reports, _ := check.Files([]string{path}, check.Options{}) // lines that nobody recognises show no health
	return reports
}

// hasViolation: two leaders of one term leave the health unknown for good, and streams that start after them cannot know that.
func hasViolation(r *report.Report) bool { return r.Summary.Violations > 0 }

// healthIn returns the worst outcome that is known. Streams that start late may be read as several traces.
func healthIn(reports []*report.Report) outcome {
	all := outcomesIn(reports)
	if all == nil {
		return outcome{health.Unknown, -1}
	}
	return slices.MinFunc(all, func(a, b outcome) int { return health.Compare(a.word, b.word) })
}

func keep(t *testing.T, name string, whole, bad []stream) {
	if *failures != "" {
		require.NoError(t, os.WriteFile(filepath.Join(*failures, name+"-whole.log"), joined(whole), 0o644))
		require.NoError(t, os.WriteFile(filepath.Join(*failures, name+"-bad.log"), joined(bad), 0o644))
	}
}
