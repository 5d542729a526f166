package ingest

import (
	"errors"
	"hash/maphash"
	"time"
)

// A server may write several logs at once, as Kafka does. A braid merges their lines by time. A line without a time,
// such as part of a stack trace, stays with the line before it.

// strand is one of the logs of a braid.
type strand struct {
	*Source
	stamps Stamps
	next   Record // its next line, if more is set
	time   int64  // of that line, or else of the last one before it that has a time
	more   bool
}

func (s *strand) advance() {
	if s.more = s.Next(&s.next); !s.more {
		return
	}
	stamp, ok := s.stamps.Logged(&s.next)
	if ok {
		s.time = stamp.Time
	}
	// The time of a wrapper may be finer. It also has a zone, but then every line of the braid would need one.
	if finer := s.next.Time - stamp.Time; s.next.Time != 0 && (!ok || finer > 0 && finer < stamp.Grain) {
		s.time = s.next.Time
	}
}

// Braid merges several files by time. Their refs use the file numbers number, number+1, and so on.
func Braid(name string, paths []string, number int) (*Source, error) {
	var sources []*Source
	for i, path := range paths {
		s, err := Open(path, number+i)
		if err != nil {
			return nil, errors.Join(err, BraidOf(name, sources).Close())
		}
		sources = append(sources, s.OldestFirst())
	}
	return BraidOf(name, sources), nil
}

// BraidOf merges open sources by time. Closing it closes them.
func BraidOf(name string, sources []*Source) *Source {
	b := &Source{name: name, raw: &counter{}}
	for _, s := range sources {
		b.strands = append(b.strands, &strand{Source: s})
		b.size += max(s.size, 0)
	}
	return b
}

// nextOfStrands is [Source.Next] for a braid.
func (s *Source) nextOfStrands(rec *Record) bool {
	for s.earliest(rec) {
		if s.shared == nil || !s.shared.repeats(s.last, rec.Data) {
			return true
		}
	}
	return false
}

// DropShared makes a braid deliver a line once if several of its files have it, as two downloads of one log do. On equal
// times the first file then goes first, so that should be the fullest.
func (s *Source) DropShared() { s.shared = &shared{} }

// shared remembers the recent lines of a braid.
type shared struct {
	young, old map[uint64]map[*strand]int // by the hash of a line: how often each file has had it
	since      int64                      // the time at which young began
}

var lineSeed = maphash.MakeSeed()

// repeats reports whether another file has had a line as often as this one has now.
func (s *shared) repeats(from *strand, line []byte) bool {
	const remembered = int64(2 * time.Second) // threads race for less
	if s.young == nil || from.time > s.since+remembered {
		s.young, s.old, s.since = map[uint64]map[*strand]int{}, s.young, from.time
	}
	hash := maphash.Bytes(lineSeed, line)
	counts := s.young[hash]
	if counts == nil {
		if counts = s.old[hash]; counts == nil {
			counts = map[*strand]int{}
		}
		s.young[hash] = counts
	}
	counts[from]++
	for other, n := range counts {
		if other != from && n >= counts[from] {
			return true
		}
	}
	return false
}

// earliest takes the earliest of the next lines. On equal times it stays with the same file.
func (s *Source) earliest(rec *Record) bool {
	if s.last == nil {
		for _, t := range s.strands {
			t.advance()
		}
	} else {
		s.last.advance() // not before now, since its line was still in use
	}
	next := s.last
	if s.shared != nil {
		next = nil
	}
	for _, t := range s.strands {
		if t.more && (next == nil || !next.more || t.time < next.time) {
			next = t
		}
	}
	if next == nil || !next.more {
		return false
	}
	*rec = next.next
	if s.marksTies && s.last != nil && next != s.last && next.time == s.lastTime {
		rec.Flaws |= Unplaced
	}
	s.last, s.lastTime = next, next.time
	return true
}

// closeStrands closes the files of a braid.
func closeStrands(strands []*strand) error {
	var errs []error
	for _, t := range strands {
		errs = append(errs, t.Close())
	}
	return errors.Join(errs...)
}
