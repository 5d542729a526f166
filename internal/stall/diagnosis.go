// Package stall says where the newest entry of a Raft waits: for a leader, to be sent, accepted, committed or applied, or for a
// server that has fallen silent. A stall is no proof of a fault, because the run might have gone on.
//
// [Progress.Diagnose] names the stage. Its caller decides when a wait has been too long: the hunt by its clock, and a [Watcher]
// by the answered calls of a recording. A Watcher also says why terms are wasted, if one reason recurs.
package stall

import "fmt"

// Stage is what an entry waits for. The values appear in JSON reports.
type Stage string

// The stages.
const (
	Leader Stage = "leader"
	Send   Stage = "send"
	Accept Stage = "accept"
	Commit Stage = "commit"
	Apply  Stage = "apply"
	Silent Stage = "silent"
	Lock   Stage = "lock"
)

// Symptom is a way in which a server makes no progress. Each may cause the later ones, so the first is reported.
type Symptom int

// The symptoms.
const (
	Unasked Symptom = iota
	SendsNothing
	RepeatsSnapshot
	Rejects
	Lags
	DoesNotCommit
	DoesNotApply
	numSymptoms
)

// Progress is how far one server has come.
type Progress struct {
	Overdue [numSymptoms]bool // those that have lasted too long

	Newest      int64 // where the leader's log ends
	Offered     int64 // the highest index that the leader has sent to this server
	Matched     int64 // the highest that this server has acknowledged
	Committable int64 // the highest that it has reason to commit
	Committed   int64
	Applied     int64
	Snapshot    int64 // the index of the last snapshot that it was sent

	Leads      bool
	Backtracks bool // the leader still tries ever lower positions
}

// Diagnosis says what a server does, and what usually causes that.
type Diagnosis struct {
	Symptom Symptom
	Stage   Stage
	Seen    string // continues "server a …"
	LookAt  string // continues "Look at …"
}

// Diagnose explains the first symptom that is overdue. It returns false if there is none.
func (p *Progress) Diagnose() (Diagnosis, bool) {
	for symptom := range numSymptoms {
		if p.Overdue[symptom] {
			stage, seen, lookAt := p.describe(symptom)
			return Diagnosis{symptom, stage, seen, lookAt}, true
		}
	}
	return Diagnosis{}, false
}

func (p *Progress) describe(symptom Symptom) (stage Stage, seen, lookAt string) {
	switch symptom {
	case Unasked:
		return Send, "has been sent no request by its leader", "the leader's loop for that follower"
	case SendsNothing:
		return Silent, "has sent no message", "its locks, and at sends on a channel that nobody reads"
	case RepeatsSnapshot:
		return Accept, fmt.Sprintf("is sent the snapshot at %d again and again", p.Snapshot),
			"how it installs a snapshot, and how the leader sets nextIndex after one"
	case Rejects:
		if p.Backtracks {
			return Accept, "accepts no request of its leader, which still steps back through the log",
				"how far the leader lowers nextIndex after a rejection; one entry at a time is often too slow"
		}
		return Accept, "accepts no request of its leader",
			"how the leader lowers nextIndex, when it sends a snapshot instead, and how the follower compares the previous entry"
	case Lags:
		if p.Offered <= p.Matched {
			return Send, fmt.Sprintf("is sent no entry after %d by a leader that has entry %d", p.Matched, p.Newest),
				"nextIndex, and at what makes the leader send entries and not only heartbeats"
		}
		return Accept, fmt.Sprintf("has not acknowledged entry %d", p.Newest), "what becomes of the requests that carry entries"
	case DoesNotCommit:
		if p.Leads {
			return Commit, fmt.Sprintf("has not committed entry %d of its own term, which a majority holds", p.Committable),
				"whether the leader counts its own copy, and whether a late reply lowers matchIndex"
		}
		return Commit, fmt.Sprintf("has not committed entry %d, although it has accepted a request that commits it", p.Committable),
			"how a follower takes leaderCommit, also from a heartbeat"
	}
	return Apply, fmt.Sprintf("has applied entries only up to %d, and not the committed entry %d", p.Applied, p.Committed),
		"what wakes the applier, and at the bounds of its loop"
}

// CauseOfLostElections returns where to look if servers campaign and none wins.
func CauseOfLostElections(someVoteGranted bool) (lookAt string) {
	if someVoteGranted {
		return "how votes are counted, and whether the election timeouts are random"
	}
	return "how votedFor is reset in a new term, and how logs are compared"
}
