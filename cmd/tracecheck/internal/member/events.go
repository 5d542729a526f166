package member

import (
	"fmt"
	"time"

	"github.com/tracecheck/tracecheck/check"
)

// This file says what is known about the keys of a partition as soon as it is known, as a watcher of files does.

// publish passes on an event. All partitions share the outputs.
func (g *groupRun) publish(trace string, e check.Event) {
	if g.Event != nil {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.Event(trace, e)
	}
}

// The next records may show an incident to be of another kind. So events wait for a pause of the partition, but not for long.
const pause, longestWait = time.Second, 4 * time.Second

// publishIfDue lets the active keys publish their events.
func (s *share) publishIfDue() {
	s.mu.Lock()
	defer s.mu.Unlock()
	waited := time.Since(s.published)
	if waited < pause || time.Since(s.took) < pause && waited < longestWait {
		return
	}
	s.published = time.Now()
	for e := s.recent.Front(); e != nil; e = e.Next() {
		e.Value.(*keyed).Idle()
	}
	s.publishUnknown()
	if g := s.run; g.Tick != nil {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.Tick()
	}
}

// unknownKey is a key of which no adapter has recognised a record so far.
type unknownKey struct {
	since     time.Time
	published bool
}

const (
	// settling is how long a key gets to show its adapter. The first lines of a log are often a banner.
	settling = 3 * time.Second
	// maxUnknownKeys bounds the memory, and the events. Further keys are named only at the end.
	maxUnknownKeys = 100
)

// noteUnknown takes a key that no adapter recognises so far.
func (s *share) noteUnknown(key string) {
	if s.unknown[key] == nil && len(s.unknown) < maxUnknownKeys {
		s.unknown[key] = &unknownKey{since: time.Now()}
	}
}

func (s *share) publishUnknown() {
	for key, u := range s.unknown {
		if !u.published && time.Since(u.since) >= settling {
			u.published = true
			s.run.publish(s.title(key), check.Event{Kind: check.NotChecked, Text: s.title(key) + " is not checked: no adapter recognises its records so far"})
		}
	}
}

// announce says that a new key is checked.
func (s *share) announce(k *keyed) {
	delete(s.unknown, k.key)
	r := k.Report
	s.run.publish(r.Trace, check.Event{Kind: check.Checked, Text: "checking " + r.Trace + " with adapter " + r.Adapter})
}

// title is the name of a key's trace.
func (s *share) title(key string) string {
	return fmt.Sprintf("%s key %q", s.run.Topic.Partition(s.number), key)
}
