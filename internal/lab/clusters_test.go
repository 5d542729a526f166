package lab

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var (
	systems   = flag.String("systems", "all", "the systems to run, such as etcd-3.4,nomad")
	scenarios = flag.String("scenarios", "mixed", "the scenarios to play, or all")
	servers   = flag.Int("servers", 0, "the number of servers; by default 3 or 5, from the seed")
	seed      = flag.Uint64("seed", 0, "the seed of the first run; by default a new one")
	runs      = flag.Int("runs", 1, "how often to play each scenario with each system")
	verbose   = flag.Bool("verbose", false, "turn on the system's setting for more lines about Raft")
	keep      = flag.String("keep", "", "keep the recordings below this folder")
)

// chosen reports whether a flag's list has the beginning of the name.
func chosen(list, name string) bool {
	return list == "all" || slices.ContainsFunc(strings.Split(list, ","), func(s string) bool { return strings.HasPrefix(name, s) })
}

func TestClusters(t *testing.T) {
	if *seed == 0 {
		*seed = 1 + rand.Uint64N(1_000_000)
	}
	for _, system := range Systems {
		for _, scenario := range Scenarios {
			if !chosen(*systems, system.String()) || !chosen(*scenarios, scenario.Name) || !scenario.Fits(system, max(3, *servers)) {
				continue
			}
			for i := range uint64(*runs) {
				s := *seed + i
				name := fmt.Sprintf("%s/%s-%d", system, scenario.Name, s)
				o := Options{System: system, Servers: *servers, Verbose: *verbose, Title: scenario.Title}
				if *servers == 5 {
					name += "-five"
				}
				if *verbose {
					name += "-verbose"
				}
				t.Run(name, func(t *testing.T) {
					o.Folder = t.TempDir()
					c, err := Start(o)
					if errors.Is(err, ErrUnavailable) {
						t.Skip(err)
					}
					if err != nil {
						t.Fatal(err)
					}
					scenario.Play(c, s)
					if err := errors.Join(c.Close(), c.Save(filepath.Join(*keep, name))); err != nil {
						t.Fatal(err)
					}
				})
			}
		}
	}
}
