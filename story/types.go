package story

import (
	"github.com/tracecheck/tracecheck/story/internal/find"
	"github.com/tracecheck/tracecheck/story/internal/present"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// These are the parts of a story that the packages below it define.

// Place is where a line is, and when it was written.
type Place = record.Place

// Lane is one server.
type Lane = record.Lane

// Turn is a change of a server's role or term.
type Turn = record.Turn

// Reign is the leadership of one term.
type Reign = record.Reign

// End is how a leadership ended, as the lines of the leader say.
type End = record.End

// The ends.
const (
	NotSeen     = record.NotSeen     // no line says that it has
	SteppedDown = record.SteppedDown // it follows in the same term
	NoQuorum    = record.NoQuorum    // it heard from no majority
	Resigned    = record.Resigned    // it gave the leadership up by itself
	HandedOver  = record.HandedOver  // it was asked to hand over, and did
	Deposed     = record.Deposed     // it learned of a later term
	Started     = record.Started     // it restarted
	Stopped     = record.Stopped     // its process ended, by a shutdown or by a crash
)

// Kind classifies a [Moment].
type Kind = record.Kind

// The kinds of moments.
const (
	Election = record.Election // Server campaigns in Term, and wins or not
	Leads    = record.Leads    // Server leads Term; the lines do not show its election
	Over     = record.Over     // Server stops leading: End, and By
	Start    = record.Start    // Server starts; Again if it has lines before
	Stop     = record.Stop     // Server stops
	Refused  = record.Refused  // Server is refused votes by With, for Reason
	Snapshot = record.Snapshot // Server replaces its log by a snapshot up to Index
	Remark   = record.Remark   // the test did something: Text
	Troubled = record.Troubled // Server reports trouble: Complaint; With are the other servers involved
)

// Moment is one event of the story, and one row of the timeline.
type Moment = record.Moment

// Vote is the answer of one server to a candidate.
type Vote = record.Vote

// Ends are the ends of two logs, as a refused vote shows them: their last terms, or else their last
// indexes. Both are 0 if unknown.
type Ends = record.Ends

// Complaint is one kind of trouble that a server reports, often in many lines.
type Complaint = record.Complaint

// IncidentKind says what happened to a server. Its value is the word in JSON reports.
type IncidentKind = find.IncidentKind

// The kinds of incidents.
const (
	Down          = find.Down          // its process ended without a shutdown message, or with an error
	Shutdown      = find.Shutdown      // it was told to stop
	Paused        = find.Paused        // it stood still, and went on without a start
	CutOff        = find.CutOff        // it kept running, and lost the others as they lost it
	Unreachable   = find.Unreachable   // one of the four above; the lines do not say which
	Misconfigured = find.Misconfigured // an error names a setting
	Removed       = find.Removed       // it was taken out of the cluster
	SlowDisk      = find.SlowDisk      // it says that a write took long
	Wiped         = find.Wiped         // it came back without its data
	OldCopy       = find.OldCopy       // it came back with less than it had made durable
	Forced        = find.Forced        // an operator forced a new cluster or configuration on it

	Restored    = find.Restored    // the data was put back from a snapshot
	RolledBack  = find.RolledBack  // it undid writes of clients
	Merged      = find.Merged      // it was added to one cluster while it led another
	Suspected   = find.Suspected   // it may have been wiped or put back, but the lines do not prove it
	Suspended   = find.Suspended   // its process ran, and its Raft did not
	LinkCut     = find.LinkCut     // it and one other server lost each other, and nobody else
	OneWay      = find.OneWay      // it reached another server, which did not reach it
	AllLinksCut = find.AllLinksCut // all servers ran, and none reached another
	NewID       = find.NewID       // it came back under another id, or in another cluster
)

// Outage is a stretch in which no leader of a group is seen.
type Outage = find.Outage

// Ground says how something is known. Its value is the word in JSON reports.
type Ground = find.Ground

// The grounds.
const (
	Proved   = find.Proved   // it follows from terms, indexes or the order of lines
	Stated   = find.Stated   // a server's own line says it
	Inferred = find.Inferred // it rests on a silence, on what several logs suggest, or on clocks that could not be compared
)

// Absence is a member that takes no part at the end.
type Absence = find.Absence

// Standing is the last that a server says of itself.
type Standing = present.Standing

// GroupState is how one of several groups stands at the end.
type GroupState = present.GroupState

// Storm is many elections in a row. Nobody wants to read them one by one.
type Storm = find.Storm
