package omissiontest

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/tracecheck/tracecheck/adapters/ccf"
	"github.com/tracecheck/tracecheck/adapters/etcdraft"
	"github.com/tracecheck/tracecheck/spec"
)

var (
	clusters = flag.Int("clusters", 60, "how many simulated clusters are tried")
	draws    = flag.Int("draws", 3, "how often each way to lose lines is tried on a trace")
)

// together is several strikes at once, of which at most the last loses lines.
func together(strikes ...strike) (all strike) {
	for _, s := range strikes {
		if all.what != "" {
			all.what += " and "
		}
		all.what += s.what
		all.breaks.shows |= s.breaks.shows
		all.breaks.announced = all.breaks.announced || s.breaks.announced
		all.lost = s.lost
	}
	all.edit = func(a *spec.Action) bool {
		for _, s := range strikes {
			if s.edit != nil && !s.edit(a) {
				return false
			}
		}
		return true
	}
	return all
}

// alarm says what is wrong with what the checker finds after a strike, if anything. In a healthy
// trace there is never a violation. If no line is missing, nothing at all is found.
func alarm(t *trace, s *strike) string {
	r := check(t, s)
	if r.violation || r.found != "" && s.lost == nil && !t.partial {
		return fmt.Sprintf("without %s: %s", s.what, r.found)
	}
	return ""
}

// searched returns all traces, or with -short every third.
func searched[T any](traces []T) (some []T) {
	for i, trace := range traces {
		if !testing.Short() || i%3 == 0 {
			some = append(some, trace)
		}
	}
	return some
}

// TestStrikeOneThing: a healthy trace without one thing raises no alarm.
func TestStrikeOneThing(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	tried := 0
	for _, trace := range searched(append(recorded(t), simulated()...)) {
		t.Run(trace.name, func(t *testing.T) {
			for _, s := range append(lessShown(&trace), lostLines(&trace, *draws)...) {
				tried++
				if wrong := alarm(&trace, &s); wrong != "" {
					t.Error(wrong)
					if s.what == "nothing" {
						return // a strike need not have caused what else is found
					}
				}
			}
		})
	}
	t.Logf("%d variants", tried)
}

// TestStrikeSeveralThings: nor does one without several things. Each time, three parts of what the
// source shows are missing. Every other time, lines are lost as well.
func TestStrikeSeveralThings(t *testing.T) {
	if testing.Short() {
		t.Skip("it is a search; make test-long runs it")
	}
	for seed, trace := range simulated() {
		t.Run(trace.name, func(t *testing.T) {
			draw := rand.New(rand.NewPCG(uint64(seed), 8))
			shown, lost := lessShown(&trace), lostLines(&trace, *draws)
			for i := range 10 * *draws {
				s := together(shown[draw.IntN(len(shown))], shown[draw.IntN(len(shown))], shown[draw.IntN(len(shown))])
				if i%2 == 0 {
					s = together(s, lost[draw.IntN(len(lost))])
				}
				if wrong := alarm(&trace, &s); wrong != "" {
					t.Error(wrong)
				}
			}
		})
	}
}

// TestOtherStyles: nor does the same trace in another style of instrumentation, whole or without
// some of its lines.
func TestOtherStyles(t *testing.T) {
	if testing.Short() {
		t.Skip("it is a search; make test-long runs it")
	}
	for _, trace := range searched(append(recorded(t, &etcdraft.Adapter, &ccf.Adapter), simulated()...)) {
		t.Run(trace.name, func(t *testing.T) {
			for _, style := range styles {
				other := style.in(&trace)
				for _, s := range append([]strike{{what: "nothing"}}, lostLines(&other, 1)...) {
					s.breaks = style.breaks
					if wrong := alarm(&other, &s); wrong != "" {
						t.Errorf("if %s, %s", style.name, wrong)
						break
					}
				}
			}
		})
	}
}
