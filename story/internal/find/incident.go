package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// IncidentKind says what happened to a server. Its value is the word in JSON reports.
type IncidentKind string

// The kinds of incidents.
const (
	Down          IncidentKind = "down"          // its process ended without a shutdown message, or with an error
	Shutdown      IncidentKind = "stopped"       // it was told to stop
	Paused        IncidentKind = "paused"        // it stood still, and went on without a start
	CutOff        IncidentKind = "cut-off"       // it kept running, and lost the others as they lost it
	Unreachable   IncidentKind = "unreachable"   // one of the four above; the lines do not say which
	Misconfigured IncidentKind = "misconfigured" // an error names a setting
	Removed       IncidentKind = "removed"       // it was taken out of the cluster
	SlowDisk      IncidentKind = "slow-disk"     // it says that a write took long
	Wiped         IncidentKind = "wiped"         // it came back without its data
	OldCopy       IncidentKind = "old-copy"      // it came back with less than it had made durable
	Forced        IncidentKind = "forced"        // an operator forced a new cluster or configuration on it

	Restored    IncidentKind = "restored"      // the data was put back from a snapshot
	RolledBack  IncidentKind = "rolled-back"   // it undid writes of clients
	Merged      IncidentKind = "merged"        // it was added to one cluster while it led another
	Suspected   IncidentKind = "suspected"     // it may have been wiped or put back, but the lines do not prove it
	Suspended   IncidentKind = "suspended"     // its process ran, and its Raft did not
	LinkCut     IncidentKind = "link-cut"      // it and one other server lost each other, and nobody else
	OneWay      IncidentKind = "one-way"       // it reached another server, which did not reach it
	AllLinksCut IncidentKind = "all-links-cut" // all servers ran, and none reached another
	NewID       IncidentKind = "new-id"        // it came back under another id, or in another cluster
)

// Accident reports whether data may be gone because of such an incident.
func (k IncidentKind) Accident() bool {
	return slices.Contains([]IncidentKind{Wiped, OldCopy, Forced, Restored, RolledBack, Merged}, k)
}

// absence reports whether the others have to do without the server during such an incident.
func (k IncidentKind) absence() bool {
	return slices.Contains([]IncidentKind{Down, Shutdown, Paused, CutOff, Unreachable, Suspended}, k)
}

// ofLinks reports whether such an incident is about links between servers, and not about one server.
func (k IncidentKind) ofLinks() bool { return k == LinkCut || k == OneWay || k == AllLinksCut }

// Incident is one thing that happened to one server, or to its links.
type Incident struct {
	Kind     IncidentKind
	Server   string       // the name that its operator uses
	From, To record.Place // To is not known while it lasts, or if no line shows its end
	Detail   Detail
	Next     Step
	Evidence []Clue

	With   []string // the other end of a link, or the other servers that had the same
	Ground Ground   // of the incident, and so of its next step

	IsBackUnlogged bool // To is a line of another log, because that of the server has ended

	LostEntries *LostEntries // of an accident; nil if the lines prove none
	Contained   bool         // an accident that might have cost the cluster its data has cost only this server's

	Relapses []Relapse // that followed an accident
	EmptyToo []string  // the others that started empty at that time, if that leaves no majority
	Account            // see [analysis.conclude]
	Word     string    // what the protocol calls a term
	System   System

	// RestsOn are the guesses because of which an accident is only suspected; usually nil.
	RestsOn assume.List
	// OtherMember is the one that a guess of the kind OwnNames takes for another server.
	OtherMember string

	assumed       assume.List // what its finder has guessed, beyond the basis of the story
	lossIfTrue    bool        // it was a loss before it became a suspicion
	newGeneration bool
	origin        *event      // the line with which that generation begins
	relapsed      bool        // see [analysis.relapse]
	lostMajority  *leadership // the one that lost its majority by this absence; usually nil

	settled instant // until when its consequences may be logged
	vague   bool    // no line shows when it began
}

// IsVague reports whether the incident may have begun long after its date. No span may be measured from it.
func (i *Incident) IsVague() bool { return i.vague }

// Date returns the line under which the incident is told. For a process that has vanished, that is its own last line, even if From is
// its restart because so old a line explains nothing.
func (i *Incident) Date() record.Place {
	ending, _ := i.Detail.(Ending)
	return cmp.Or(ending.After, i.From)
}

// Outage is a stretch in which no leader of a group is seen.
type Outage struct {
	Group     string       // empty for the only group of a trace
	From, To  record.Place // To is not known while it lasts
	Incidents []int        // those that explain it, by their index in [Analysis.Incidents]

	// Untimed says that it has ended, but that the lines do not show when: somebody may have led unseen, or the clocks may differ. To is
	// then the same as From.
	Untimed bool
}

// covers reports whether a line of that time may be a consequence of the incident.
func (i *Incident) covers(t instant) bool {
	return t >= timeOf(i.From).minus(limit.ClockSlack) && t <= i.settled
}
