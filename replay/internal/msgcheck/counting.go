package msgcheck

import "github.com/tracecheck/tracecheck/spec"

// counting is how an implementation counts its entries. In the paper an empty log ends at 0. Others say -1, or 1 for a
// dummy entry, and some send the length of the log in one key and an index in another. The first messages of a cluster
// show it: they name the end of an empty log, which has no term.
//
// The checker counts as prevLogIndex does.
type counting struct {
	emptyPrev, emptyOffer int64 // prevLogIndex and lastLogIndex of an empty log; unseen if no message has shown it
	sure                  bool  // emptyPrev is from a request with entries. A heartbeat may just have left its fields at 0
	negativeCommit        bool  // a leaderCommit was -1
	unwritten             bool  // the start of the log is null or left out, so it does not show how indexes are counted

	offerKey, commitKey indexKey // of lastLogIndex and of leaderCommit
}

// indexKey is a field that may count in another way than prevLogIndex; see [spec.Call.IndexKey].
type indexKey struct {
	path   string
	stated bool
}

// seeKey takes a call with a request.
func (c *counting) seeKey(call *spec.Call) {
	switch key := (indexKey{call.IndexKey, call.IndexStated}); {
	case key.path == "":
	case aboutVotes(&call.Request):
		c.offerKey = key
	default:
		c.commitKey = key
	}
}

// Renumbering is a guess that a field counts in another way than prevLogIndex.
type Renumbering struct {
	Key, Field string // as the paper calls it, and as the trace does
	By         int64  // what is added to its values
}

// Renumberings returns those that the first messages have suggested.
func (w *Checker) Renumberings() (guessed []Renumbering) {
	c := &w.counting
	for _, r := range []Renumbering{{"lastLogIndex", c.offerKey.path, c.offered(0)}, {"leaderCommit", c.commitKey.path, c.committed(0)}} {
		if r.By != 0 && r.Field != "" {
			guessed = append(guessed, r)
		}
	}
	return guessed
}

// unseen is above the end of every empty log.
const unseen = 2

var uncounted = counting{emptyPrev: unseen, emptyOffer: unseen}

// see learns from a request.
func (c *counting) see(m *spec.Message) {
	c.negativeCommit = c.negativeCommit || m.Has&spec.MsgCommit != 0 && int64(m.Commit) < 0
	if m.Has&position != position || m.LogTerm != 0 || int64(m.LogIndex) == none {
		return
	}
	switch m.Type {
	case spec.RequestVoteRequest:
		c.emptyOffer = min(c.emptyOffer, int64(m.LogIndex))
	case spec.AppendEntriesRequest:
		c.seePrev(int64(m.LogIndex), m.Entries > 0)
	}
}

func (c *counting) seePrev(index int64, sure bool) {
	if index >= unseen || c.sure && !sure {
		return
	}
	if sure && !c.sure {
		c.emptyPrev = index
		c.sure = true
	}
	c.emptyPrev = min(c.emptyPrev, index)
}

// position marks a message that shows both an index and its term.
const position = spec.MsgLogIndex | spec.MsgLogTerm

// empty returns the index at which an empty log ends.
func (c *counting) empty() int64 {
	switch {
	case c.sure:
		return c.emptyPrev
	case c.emptyPrev == 1 || c.emptyOffer == 1:
		return 1
	case c.emptyPrev == unseen:
		return 0
	}
	return c.emptyPrev
}

// offered converts the lastLogIndex of a vote request.
func (c *counting) offered(index int64) int64 {
	if index == none {
		return c.empty()
	}
	if !c.sure || c.emptyOffer == unseen || c.unwritten || c.offerKey.stated {
		return index
	}
	return index - c.emptyOffer + c.emptyPrev
}

// committed converts a leaderCommit. In a log that counts from 0, one that begins at 0 may be a number of entries.
func (c *counting) committed(commit int64) int64 {
	if min(c.emptyPrev, c.emptyOffer) < 0 && !c.negativeCommit && !c.commitKey.stated {
		return commit - 1
	}
	return commit
}
