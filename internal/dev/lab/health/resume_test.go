package health

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tracecheck/tracecheck/internal/dev/lab"
)

// An aftermath is a fault that ends or keeps changing. play returns when the truth has last changed.
type aftermath struct {
	name  string
	play  func(r run, leader int, followers []int) time.Time
	truth string
}

// settlesWithin is how soon the printed health must be right or unknown.
const settlesWithin = 60 * time.Second

const itWorks, isUnknown = "The cluster works", "The health of the cluster is unknown"

var aftermaths = []aftermath{
	{"follower-resumed", func(r run, _ int, f []int) time.Time { return r.pauseAndResume(f[0]) }, itWorks},
	{"leader-resumed", func(r run, leader int, _ []int) time.Time { return r.pauseAndResume(leader) }, itWorks},
	{"crash-loop", func(r run, _ int, f []int) time.Time { return r.crashInLoop(f[0]) }, isDegraded},
}

// pauseAndResume leaves the cluster idle afterwards, so that no later line makes up for a stale complaint.
func (r run) pauseAndResume(n int) time.Time {
	r.Pause(n)
	r.writeFor(35 * time.Second)
	r.Resume(n)
	resumed := time.Now()
	r.Settle()
	return resumed
}

// crashInLoop kills a member soon after each start, for as long as the health may take to settle.
func (r run) crashInLoop(n int) time.Time {
	r.Kill(n)
	began := time.Now()
	for time.Since(began) < settlesWithin+10*time.Second {
		r.writeFor(4 * time.Second)
		r.Launch(n)
		time.Sleep(1500 * time.Millisecond)
		r.Kill(n)
	}
	return began
}

var healthLine = regexp.MustCompile(`The (cluster|health of the cluster) (works|is|may)`)

// TestPipeAftermath: within a minute, each pipe has printed the truth or unknown, and prints nothing else afterwards.
func TestPipeAftermath(t *testing.T) {
	program := lab.Tracecheck(t)
	for _, s := range aftermaths {
		if !isChosen(*sceneNames, s.name) {
			continue
		}
		o := lab.Options{System: lab.Etcd36}
		if *keep != "" {
			o.Folder = filepath.Join(*keep, "pipe-"+s.name)
		}
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			s.try(run{Cluster: lab.ForTest(t, o), t: t, program: program})
		})
	}
}

func (s aftermath) try(r run) {
	r.writeFor(8 * time.Second) // the peers take some seconds to agree on their version
	var pipes []*pipe
	for _, d := range deliveries {
		pipes = append(pipes, r.pipe(d))
	}
	r.writeFor(5 * time.Second)
	leader := r.Leader()
	changed := s.play(r, leader, r.Others(leader))
	deadline := changed.Add(settlesWithin)
	time.Sleep(time.Until(deadline.Add(5 * time.Second)))
	for _, p := range pipes {
		said := p.close()
		r.t.Logf("the %s pipe said:\n%s", p.name, said.since(changed))
		healths := slices.DeleteFunc(said, func(line saying) bool { return !healthLine.MatchString(line.text) })
		late := slices.IndexFunc(append(slices.Clip(healths), saying{at: time.Now()}), func(line saying) bool { return line.at.After(deadline) })
		if late == 0 {
			r.t.Errorf("the %s pipe printed no health within %v", p.name, settlesWithin)
			continue
		}
		for _, line := range healths[late-1:] {
			if !strings.Contains(line.text, s.truth) && !strings.Contains(line.text, isUnknown) {
				r.t.Errorf("the %s pipe said %q, and the truth is %q", p.name, line.text, s.truth)
			}
		}
	}
}
