package health

import (
	"bytes"
	"fmt"
	"os"
	"time"

	"github.com/tracecheck/tracecheck/internal/dev/lab"
)

// A delivery imitates the way in which a tool passes on the logs of containers.
type delivery struct {
	name   string
	prefix string // a format for the name of a server

	startsLate bool // at the present, as with --tail 0
	tellsExit  bool // it adds a line when a process ends
	ends       bool // a stream ends with its process
	repeats    bool // a stream breaks now and then, and begins again with the first line of its process
}

const composePrefix, kubectlPrefix = "%s-1  | ", "[pod/%s/server] "

var endsWithProcess = delivery{name: "kubectl", prefix: kubectlPrefix, ends: true}

var deliveries = []delivery{
	{name: "whole", prefix: composePrefix, tellsExit: true},
	{name: "tail", prefix: composePrefix, startsLate: true},
	endsWithProcess,
	{name: "repeating", prefix: kubectlPrefix, repeats: true},
}

// breaksEvery is how long a stream that repeats its lines stays attached.
const breaksEvery = 7 * time.Second

// A stream is the log of one server, as far as it was delivered.
type stream struct {
	delivery
	cluster *lab.Cluster
	server  int

	offset   int // in the log
	ran      bool
	hasEnded bool
	attached time.Time
}

func (d delivery) attach(r run) (streams []*stream) {
	for n, log := range r.logs() {
		s := &stream{delivery: d, cluster: r.Cluster, server: n, ran: true, attached: time.Now()}
		if d.startsLate {
			s.offset = bytes.LastIndexByte(log, '\n') + 1
		} else if d.ends {
			s.offset = r.LogOffset(n)
		}
		streams = append(streams, s)
	}
	return streams
}

// next returns what the tool prints of a server since the last call.
func (s *stream) next() (text []byte) {
	if s.hasEnded {
		return nil
	}
	runs, name := s.cluster.Running(s.server), lab.Name(s.server) // before the log is read, so that none of its lines comes after the exit
	if s.repeats && runs && time.Since(s.attached) > breaksEvery {
		s.offset, s.attached = min(s.offset, s.cluster.LogOffset(s.server)), time.Now()
	}
	log, _ := os.ReadFile(s.cluster.Log(s.server)) // the next call tries again
	end := max(s.offset, bytes.LastIndexByte(log, '\n')+1)
	for line := range bytes.Lines(log[s.offset:end]) {
		text = append(fmt.Appendf(text, s.prefix, name), line...)
	}
	hasExited := s.ran && !runs
	if hasExited && s.tellsExit {
		text = fmt.Appendf(text, "%s-1 exited with code %d\n", name, s.cluster.ExitStatus(s.server))
	}
	s.offset, s.ran, s.hasEnded = end, runs, hasExited && s.ends
	return text
}
