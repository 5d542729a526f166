package lab

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

var (
	systems   = flag.String("systems", "all", "the systems to run, such as etcd-3.4,nomad")
	scenarios = flag.String("scenarios", "mixed", "the scenarios to play, or all")
	servers   = flag.Int("servers", 0, "the number of servers; by default 5 for every third seed, and else 3")
	seed      = flag.Uint64("seed", 0, "the seed of the first run; by default a new one")
	runs      = flag.Int("runs", 1, "how often to play each scenario with each system")
	verbose   = flag.Bool("verbose", false, "turn on the system's setting for more lines about Raft")
	limit     = flag.Duration("limit", 0, "cut each run short after so long; by default never, and with -unattended after 150 s")
	keep      = flag.String("keep", "", "keep the recordings below this folder")

	// The gate has little time, and on a slow machine the logs may show less than the lab did.
	unattended = flag.Bool("unattended", false, "fail only on a crash, a false violation, or a system that does not start")
)

// TestClusters plays scenarios with real clusters, and holds what tracecheck says of their logs to the truth.
func TestClusters(t *testing.T) {
	j := &judge{program: Tracecheck(t), onlyGrave: *unattended, scores: map[string]*score{}}
	t.Cleanup(j.print)
	if *again != "" {
		j.judgeAgain(t)
		return
	}
	plays := chosenPlays()
	if len(plays) == 0 {
		t.Fatal("the flags choose no run")
	}
	for _, p := range plays {
		t.Run(p.name(), func(t *testing.T) {
			p.run(t, j)
		})
	}
}

// unattendedLimit is more than etcd needs on an idle machine.
const unattendedLimit = 150 * time.Second

// A play is one run.
type play struct {
	Options
	scenario Scenario
	seed     uint64
}

func chosenPlays() []play {
	first := cmp.Or(*seed, 1+rand.Uint64N(1_000_000))
	var plays []play
	for _, system := range chosenSystems() {
		for _, scenario := range Scenarios {
			for seed := first; seed < first+uint64(*runs) && chosen(*scenarios, scenario.Name); seed++ {
				size := 3
				if seed%3 == 0 && scenario.Fits(system, 5) {
					size = 5
				}
				o := Options{System: system, Servers: cmp.Or(*servers, size), Verbose: *verbose, Title: scenario.Title, Limit: *limit}
				if *unattended {
					o.Limit = cmp.Or(o.Limit, unattendedLimit)
				}
				if scenario.Fits(system, o.Servers) {
					if scenario.Prepare != nil {
						scenario.Prepare(&o)
					}
					plays = append(plays, play{o, scenario, seed})
				}
			}
		}
	}
	return plays
}

func chosenSystems() []*System {
	return slices.DeleteFunc(slices.Clone(Systems), func(s *System) bool { return !chosen(*systems, s.String()) })
}

// chosen reports whether a flag's list has the beginning of the name.
func chosen(list, name string) bool {
	return list == "all" || slices.ContainsFunc(strings.Split(list, ","), func(s string) bool { return strings.HasPrefix(name, s) })
}

func (p play) name() string {
	name := fmt.Sprintf("%s/%s-%d", p.System, p.scenario.Name, p.seed)
	if p.Servers != 3 {
		name += fmt.Sprintf("-of-%d", p.Servers)
	}
	if p.Verbose {
		name += "-verbose"
	}
	return name
}

// run records and judges. A system that does not recover from a fault in time says nothing about tracecheck, so the logs
// of such a run are judged like any others. A cluster that cannot be installed or does not form is tried a second time.
func (p play) run(t *testing.T, j *judge) {
	c, err := p.start(t)
	if err != nil && !errors.Is(err, ErrUnavailable) {
		t.Logf("trying again: %v", err)
		c, err = p.start(t)
	}
	if errors.Is(err, ErrUnavailable) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	p.scenario.Play(c, p.seed)
	if err := c.Close(); err != nil {
		t.Logf("cut short: %v", err)
	}
	root := *keep
	if root == "" {
		root, err = os.MkdirTemp("", "recordings")
		if err != nil {
			t.Fatal(err)
		}
		defer func() {
			if !t.Failed() {
				os.RemoveAll(root)
			}
		}()
	}
	folder := filepath.Join(root, p.name())
	if err := c.Save(folder); err != nil {
		t.Fatal(err)
	}
	j.judge(t, p.System.String(), folder)
}

func (p play) start(t *testing.T) (*Cluster, error) {
	// t.TempDir would fail the test if a child of a killed server still wrote there.
	var err error
	p.Folder, err = os.MkdirTemp("", "cluster")
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { os.RemoveAll(p.Folder) })
	return Start(p.Options)
}
