package hunt

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"github.com/tidwall/gjson"
)

// clusterStatus is what the servers have shown of the cluster. It steers the faults, and says whether the cluster has recovered.
type clusterStatus struct {
	leader string // of the highest term that had one
	term   uint64
	logEnd int64 // the highest index that this leader has sent

	reconfigured int  // how often a server has begun to use other voters
	acknowledges bool // a reply to AppendEntries was recognised

	// A program may print what it applies in only one role. It does so in a role once it has printed two entries in a row there.
	followersShowApplied, leadersShowApplied bool
}

// replica is what is known of a server as a follower. It begins anew when the network is healed.
type replica struct {
	answers int   // how often it has agreed with the leader since it last campaigned
	offered int64 // where the last request that it got ends
	matched int64 // how far it has acknowledged the leader's log
	probed  int64 // the lowest prevLogIndex of the requests that it got; 0 before the first

	snapshotAt   int64 // the index of the last snapshot that it got
	snapshotsRun int   // how often it has accepted that one

	heardAt     time.Duration // when it last sent a message
	requestedAt time.Duration // when a leader last sent it entries, a heartbeat or a snapshot
}

// noteSent learns from a new message.
func (r *run) noteSent(m *message) {
	s := m.sender.server
	s.heardAt = r.now()
	if !m.is(preAsk, preVote) {
		s.term = max(s.term, m.term)
	}
	if m.agrees {
		m.sender.leads = m.is(replicate, snapshot)
	}
	if m.is(replicate, snapshot) {
		r.servers[m.to].requestedAt = r.now()
	}
	r.acknowledges = r.acknowledges || m.is(ack, heartbeatAck)
	switch {
	case m.is(replicate):
		if m.term > r.term || r.leader == "" {
			r.noteLeader(m)
		}
		if m.term == r.term {
			r.logEnd = max(r.logEnd, m.end())
		}
	case m.is(ack, heartbeatAck) && m.agrees && m.to == r.leader:
		s.answers++
		s.matched = max(s.matched, m.acknowledged())
	case m.is(ask):
		s.askedAt, s.answers = r.now(), 0
	case m.is(snapshot):
		r.snapshots = true
	case m.is(installed) && m.agrees:
		s.snapshotsRun++
	}
}

func (r *run) noteLeader(m *message) {
	r.leader, r.term, r.logEnd = m.from, m.term, 0
	r.leaders++
	for _, s := range r.servers {
		s.answers = 0
	}
}

// acknowledged returns the highest index that a reply may stand for.
func (m *message) acknowledged() int64 {
	switch {
	case m.request != nil:
		return max(m.match, m.request.end)
	case m.match > 0 || m.is(heartbeatAck):
		return m.match
	}
	return m.sender.server.offered
}

// noteArrival learns from a message that is delivered.
func (r *run) noteArrival(m *message) {
	switch s := r.servers[m.to]; {
	case m.is(replicate) && m.end() > 0:
		s.offered = m.end()
		if m.index > 0 && (s.probed == 0 || m.index < s.probed) {
			s.probed = m.index
		}
	case m.is(snapshot) && m.index != s.snapshotAt:
		s.snapshotAt, s.snapshotsRun = m.index, 0
	}
}

// followers returns the members of the current configuration besides the leader.
func (r *run) followers() (followers []*server) {
	for _, name := range r.voters() {
		if name != r.leader {
			followers = append(followers, r.servers[name])
		}
	}
	return followers
}

// applied takes the line in which a server says what it has applied.
func (r *run) applied(l *life, what gjson.Result) {
	s, index := l.server, what.Get("index").Int()
	switch isNext := l.applied > 0 && index == l.applied+1; {
	case isNext && s.name != r.leader:
		r.followersShowApplied = true
	case isNext && l.leads:
		r.leadersShowApplied = true
	}
	l.applied = max(l.applied, index)
	r.tellApplied(index)

	// A server without snapshots applies its whole log after each restart. To repeat its lines would make the trace quadratic.
	digest := sha256.Sum256([]byte(what.Raw))
	if s.printedIn == nil {
		s.printedIn = map[[sha256.Size]byte]int{}
	}
	if earlier := s.printedIn[digest]; earlier == 0 || earlier == s.starts {
		r.record.statement(s.name, "applied", abridged(what))
	}
	s.printedIn[digest] = s.starts
}

// abridged replaces the end of each long text in an object by its digest. Texts that differ still do so.
func abridged(object gjson.Result) string {
	const longest, kept = 256, 100
	text := object.Raw
	for _, value := range object.ForEach {
		if len(value.Str) > longest {
			short := fmt.Sprintf("%.*s… (SHA-256 %.8x)", kept, value.Str, sha256.Sum256([]byte(value.Str)))
			text = strings.Replace(text, value.Raw, string(bytes.TrimSpace(encode(short))), 1)
		}
	}
	return text
}
