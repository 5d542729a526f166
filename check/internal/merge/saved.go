package merge

import (
	"cmp"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/order"
	"github.com/tracecheck/tracecheck/spec"
)

// Saved is the part of a saved state that only a live cluster has.
type Saved struct {
	Servers []SavedServer
	Logs    []SavedLog
	Roster  string // who was who, if the cluster can still begin again; otherwise empty

	// Assumed has the guesses of the roster. After a restart they hold until it has sorted the logs again.
	Assumed assume.List

	refs   *refs
	order  order.Progress
	year   int // in place of [SavedServer.previous], in the states of earlier releases
	front  int64
	gapped bool
}

// SavedServer is how far the lines of one server have been decoded.
type SavedServer struct {
	Server, Name string
	decoder      adapters.Decoder
	last         []byte
	dated        *decode.Times
	self         spec.ID
	group        uint32
	previous     int64
	ahead        int64
	clock        roster.Clock
}

// Lines returns the decoder that goes on from there.
func (s *SavedServer) Lines(adapter *decode.Choice) decode.Decoder {
	return decode.Resume(adapter, s.decoder, s.last, s.dated)
}

// SavedLog is how far one followed file has been read.
type SavedLog struct {
	Path, Name string // absolute, and in reports
	Older      []string
	Server     int // its index in servers
	Spot       ingest.Spot
	Line       uint64    // the number of the last line before spot
	LastLine   time.Time // when that was read; zero if unknown
	Alone      bool      // its own trace goes on beside the cluster

	// What its survey has learned.
	Assumed       string
	Head          [][]byte
	Acting, Known []string
	Peers         []string
	Ties          []spec.Names
	First         int64
}

// Save returns the state of a merge of live logs. The caller adds the logs.
func (c Live) Save() *Saved {
	saved := &Saved{refs: c.refs, order: c.order.Progress(), front: c.front, gapped: c.gapped}
	for _, m := range c.members {
		s := SaveServer(m.server.Name, &m.Decoder)
		s.Name, s.self, s.group = m.server.Assumed, m.self, m.group
		s.ahead, s.clock, s.previous = m.ahead, m.clock, m.previous
		saved.Servers = append(saved.Servers, s)
	}
	return saved
}

// Restore continues a saved merge. Its servers must have been added again, in their order.
func (c Live) Restore(saved *Saved) {
	var midyear int64
	if saved.year != 0 {
		midyear = time.Date(saved.year, time.July, 2, 12, 0, 0, 0, time.UTC).UnixNano()
	}
	for i, was := range saved.Servers {
		c.members[i].previous = cmp.Or(was.previous, midyear)
		c.members[i].self, c.members[i].group = was.self, was.group
		c.members[i].ahead, c.members[i].clock = was.ahead, was.clock
	}
	c.order.Continue(saved.order)
	c.refs, c.front, c.gapped = saved.refs, saved.front, saved.gapped
}

// SaveServer returns the state of the decoder of one server.
func SaveServer(server string, l *decode.Decoder) SavedServer {
	s := SavedServer{Server: server}
	s.decoder, s.last, s.dated = l.Save()
	return s
}
