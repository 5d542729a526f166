package simulate_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"testing"

	"github.com/tracecheck/tracecheck/adapters/native"
	"github.com/tracecheck/tracecheck/internal/simulate"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

func TestZZ(t *testing.T) {
	var from, to uint64
	var steps, total int
	fmt.Sscan(os.Getenv("Z"), &from, &to, &steps)
	for seed := from; seed < to; seed++ {
		groups := &spec.Groups{}
		c := replay.New(groups, replay.Options{})
		shows := simulate.Shows
		mode := seed % 6
		var g *simulate.Glimpse
		if mode == 1 || mode == 2 {
			g = simulate.RandomGlimpse(seed)
			shows = g.Shows
		}
		r := rand.New(rand.NewPCG(seed, 1))
		var e *native.Encoder
		if to == from+1 {
			f, _ := os.Create(fmt.Sprint("/tmp/d/z", seed))
			e = native.NewEncoder(f, groups)
		}
		done := false
		simulate.Run(groups, simulate.Random(seed, steps), func(a *spec.Action) {
			groups.List[0].Shows = shows
			if mode == 5 {
				a.Seq = 0
				groups.List[0].Counted = false
			}
			if done || g != nil && !g.See(a) || mode == 3 && a.Server != 1 || mode >= 4 && r.IntN(3000) == 0 {
				return
			}
			total++
			if e != nil {
				e.Encode(a)
			}
			for _, f := range c.Step(a) {
				if f.Rule.Quality() && mode != 0 || mode == 5 && f.Open {
					continue
				}
				fmt.Println(f.Rule.ID, "mode", mode, "open", f.Open, "seed", seed, "ref", a.Ref, f.Message)
				done = true
				break
			}
		})
	}
	fmt.Println("events", total)
}
