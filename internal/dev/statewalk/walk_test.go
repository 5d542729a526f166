package statewalk

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/internal/dev/core"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

var (
	firstSeed = flag.Int("seed", 0, "the seed of the first walk")
	walks     = flag.Int("walks", 0, "how many walks to take; by default 1,000, or 30 with -short")
	keep      = flag.String("keep", "", "the folder in which to keep the recordings")
)

// beyondProof is what the paper demands and the proof does not need. The core allows each of these steps, and the rule forbids it.
var beyondProof = []struct {
	rule, demand string
	try          move
}{
	{"V13", "a term comes from an election", func(w *walk, s *server) bool { return w.enter(s, s.term+50) }},
	{"V05", "an election raises the term by one", func(w *walk, s *server) bool { return s.role == "candidate" && w.stand(s, s.term+50) }},
	{"V06", "a leader steps down before it campaigns", func(w *walk, s *server) bool { return s.role == "leader" && w.stand(s, s.term+1) }},
	{"C06", "a leader's commit index does not fall", func(w *walk, s *server) bool {
		s.commit--
		return s.role == "leader" && s.commit > s.snapshot && w.take("Learn", s, s.log[:s.commit])
	}},
	{"L06", "a former leader gets no entries from itself", func(w *walk, s *server) bool {
		had := len(s.log)
		return s.id == w.leaders[s.term] && w.takeEntries(s) && len(s.log) > had
	}},
	{"C01", "a leader counts by the voters that it shows, also for earlier entries", func(w *walk, s *server) bool {
		if w.onApply || w.byFormer || s.commit == len(s.log) {
			return false
		}
		s.commit++
		l := s.log[:s.commit]
		return s.inUse > s.commit && !w.take("CommitsBy", s, l, l, s.log[:s.inUse].config()) && w.take("CommitsBy", s, l, l, l.config())
	}},
	{"M05", "a candidate uses the last configuration of its log", func(w *walk, s *server) bool {
		lags := !w.onApply && fmt.Sprint(s.log.voters()) != fmt.Sprint(s.log[:s.inUse].voters())
		return lags && s.role == "follower" && w.stand(s, s.term+1)
	}},
}

func TestWalksConform(t *testing.T) {
	count := *walks
	if count == 0 {
		count = map[bool]int{true: 30, false: 1000}[testing.Short()]
	}
	begin, taken := starter(t), map[string]int{}
	seeds := []int{226, 283, 345, 829, 843, 1018, 1814} // each has a rare state, such as one with two steps
	for i := range count {
		seeds = append(seeds, *firstSeed+i)
	}
	for _, seed := range seeds {
		w := begin(seed)
		for range 2000 {
			taken[w.step()]++
		}
		if r := w.check(t, seed); len(r.Findings) > 0 {
			f := r.Findings[0]
			t.Errorf("seed %d, line %d: %s: %s (%+v)", seed, f.Pos.Line, f.Rule.ID, f.Message, w.library)
		} else if len(w.top) > 0 {
			assert.Equal(t, replay.Conforms, r.Summary.Verdict, "seed %d", seed)
			assert.Zero(t, r.Summary.SecondOpinion.Refused, "seed %d: States.tla finds no way back to the core's own steps", seed)
		}
	}
	t.Log(taken)
	for _, m := range moves {
		assert.Positive(t, taken[m.name], "no walk has the step %q", m.name)
	}
}

func TestBeyondProof(t *testing.T) {
	begin := starter(t)
	for _, c := range beyondProof {
		t.Run(c.demand, func(t *testing.T) {
			for seed := range 100 {
				w := begin(seed)
				for range 2000 {
					if w.step() == "" || !w.attempt(c.try) {
						continue
					}
					found := w.check(t, seed).Findings
					require.NotEmpty(t, found)
					assert.Equal(t, c.rule, found[0].Rule.ID)
					assert.EqualValues(t, w.lines, found[0].Pos.Line)
					return
				}
			}
			t.Error("the core has never allowed the step")
		})
	}
}

// starter returns a function that begins the walk of a seed.
func starter(t *testing.T) func(seed int) *walk {
	profiles := []library{{}, {byFormer: true}, {onApply: true}}
	var cores []core.Refinement
	for _, p := range profiles {
		cores = append(cores, core.New(t, core.Variant{
			Servers: set(everybody), Voters: set(firstVoters), MaxTerm: 100, AsksEarly: true, OnApply: p.onApply, ByFormer: p.byFormer,
		}))
	}
	return func(seed int) *walk {
		k := seed % len(profiles)
		w := &walk{library: profiles[k], core: cores[k], Rand: rand.New(rand.NewPCG(uint64(seed), 1)), top: map[int]log{}, leaders: map[int]int{}}
		w.writesLate = w.IntN(3) > 0
		if w.base = w.IntN(3); w.base > 0 {
			w.baseTerm = w.IntN(3)
			w.hidesBase = w.baseTerm > 0 && w.IntN(2) == 0
		}
		profile := object{"configOnApply": w.onApply, "countsByFormerConfig": w.byFormer}
		w.write(object{"tracecheck": 1, "voters": firstVoters, "wholeRun": true, "profile": profile})
		for i, id := range everybody {
			w.servers = append(w.servers, server{id: id, role: "follower"})
			w.record(&w.servers[i])
		}
		return w
	}
}

// step proposes a random move, and returns its name if it was taken.
func (w *walk) step() string {
	const heaviest = 40
	for {
		switch m := moves[w.IntN(len(moves))]; {
		case w.IntN(heaviest) >= m.weight:
		case w.attempt(m.try, sequels...):
			return m.name
		default:
			return ""
		}
	}
}

// attempt lets a random server try a move, and then some sequels. It records the new state.
func (w *walk) attempt(first move, sequels ...move) bool {
	s := w.anyServer()
	if !w.apply(first, s) {
		return false
	}
	for _, next := range sequels {
		if !s.hasRestarted && w.IntN(4) == 0 {
			w.apply(next, s)
		}
	}
	w.record(s)
	return true
}

// apply takes a move if the core allows it, and otherwise changes nothing.
func (w *walk) apply(try move, s *server) bool {
	next, before := *s, w.core
	if !try(w, &next) {
		w.core = before
		return false
	}
	if *s = next; !w.writesLate {
		w.store(s, len(s.log))
	}
	return true
}

func (w *walk) check(t *testing.T, seed int) *report.Report {
	folder := *keep
	if folder == "" {
		folder = t.TempDir()
	}
	path := filepath.Join(folder, fmt.Sprintf("walk-%d.ndjson", seed))
	require.NoError(t, os.WriteFile(path, w.text.Bytes(), 0o600))
	reports, err := check.All(t.Context(), check.Paths([]string{path}), check.Options{})
	require.NoError(t, err)
	require.Len(t, reports, 1)
	return reports[0]
}
