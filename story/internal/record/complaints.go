package record

import (
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// Complaint is one kind of trouble that a server reports, often in many lines.
type Complaint struct {
	spec.Note          // from the first line, except that Took is the longest of all
	First     uint64   // the value of Has in the first line
	Others    []string // another server that the lines name, and that the group does not know by that name
	Lines     uint64
	Until     Place // the last line

	writer    *Process // of the first line; may be nil
	over      Place    // the line which shows that it has ended; usually not known
	mayGoOn   bool     // that line shows only a step towards its end
	varied    bool     // the lines differ in their numbers
	ofProcess bool     // they name no group, and stand in this one only because the server last acted in it
}

// troubles are the notes that are told as complaints.
var troubles = map[spec.NoteKind]bool{
	spec.CannotReach: true, spec.LosesLeader: true, spec.AsksFirst: true, spec.NoMajority: true, spec.Lags: true, spec.StartsEmpty: true,
	spec.Trouble: true, spec.Says: true, spec.Leaderless: true, spec.SlowDisk: true, spec.Overdue: true, spec.Misconfigured: true,
	spec.Because: true, spec.LacksEntry: true, spec.Overcomes: true,
}

// pause is the silence after which the same trouble is a new episode. A failed connection is retried
// within seconds. Other trouble is logged every few minutes.
func pause(kind spec.NoteKind) limit.Span {
	if kind == spec.CannotReach || kind == spec.LosesLeader || kind == spec.Because {
		return limit.Retrying
	}
	return limit.Recurring
}

// complaint is the key that groups lines into one [Complaint].
type complaint struct {
	server, peer spec.ID
	other        string
	kind         spec.NoteKind
	cause        spec.Cause
	about        string // the text of the note, without its numbers
}

// numbers matches numbers that are words of their own, and no part of a name or an address.
var numbers = regexp.MustCompile(`(^|[ (])[0-9][0-9,]*(\.[0-9]+)?( ?(ns|µs|us|ms|s|min|h))?($|[ ,;)])`)

func complaintOf(id spec.ID, n *spec.Note) complaint {
	key := complaint{id, n.Peer, n.Other, n.Kind, n.Cause, n.Text}
	if strings.ContainsAny(n.Text, "0123456789") {
		key.about = WithoutNumbers(n.Text)
	}
	return key
}

// keyOf is [complaintOf] for the current line. Among several logs whose lines name no server, each complains by itself, except of
// what takes a repair: that is one fault for the whole cluster.
func (w *Watch) keyOf(id spec.ID, n *spec.Note) complaint {
	key := complaintOf(id, n)
	if id == spec.Nil && n.Repair == spec.NoRepair {
		key.about += " in " + w.process().Name
	}
	return key
}

// complains records a line in which a server reports trouble. It returns its moment, or nil if the line says nothing.
func (w *Watch) complains(id spec.ID, note *spec.Note) *Moment {
	return w.complainsAt(w.dated(), id, note)
}

// dated is [Watch.here] for a line that may continue the one before it, and then has its time.
func (w *Watch) dated() Place {
	now := w.here()
	if now.Time == 0 && w.Printed {
		now.Time = w.journal.current.Last.Time
	}
	return now
}

func (w *Watch) complainsAt(now Place, id spec.ID, note *spec.Note) *Moment {
	n := *note
	if n.Kind == spec.Overcomes {
		w.overcomes(id, n.Text, n.Symptom)
		return nil
	}
	if n.Other != "" && w.group != nil && n.Kind != spec.Because {
		if peer := w.group.Find(n.Other); peer != spec.Nil {
			n.Peer = peer
			n.Other = ""
		}
	}
	wordless := n.Text == "" && (n.Kind == spec.Trouble || n.Kind == spec.Says) || n.Kind == spec.Because && n.Cause == spec.NoCause && n.Next == "" && n.Repair == spec.NoRepair
	if wordless || n.Kind == spec.CannotReach && w.itself(id, &n) {
		return nil
	}
	key := w.keyOf(id, &n)
	m := w.complaints[key]
	if m == nil || w.settled(m) || now.Time-m.Complaint.Until.Time > int64(pause(n.Kind)) {
		m = w.moment(&Moment{Kind: Troubled, Server: id, Complaint: &Complaint{Note: n, First: n.Has, writer: w.journal.current}})
		m.Place = now
		w.complaints[key] = m
		if n.Other != "" {
			m.Complaint.Others = []string{n.Other}
		}
		if n.Peer != spec.Nil {
			m.With = []spec.ID{n.Peer}
		}
	}
	if n.Kind == spec.CannotReach && n.Cause == spec.NoCause {
		w.journal.complained = &complained{w, m, *m.Complaint, n}
	}
	m.Complaint.add(&Complaint{Note: n, Lines: 1, Until: now})
	return m
}

// overcomes records that a trouble of a server is over. One that was logged only once is no longer worth a sentence,
// unless it took a repair.
func (w *Watch) overcomes(id spec.ID, text string, perhaps bool) {
	trouble := &spec.Note{Kind: spec.Trouble, Text: text}
	key := complaintOf(id, trouble)
	for _, earlier := range []complaint{w.keyOf(spec.Nil, trouble), complaintOf(spec.Nil, trouble)} { // its log had not named the server yet
		if w.complaints[key] == nil {
			key = earlier
		}
	}
	switch m := w.complaints[key]; {
	case m == nil:
	case m.Complaint.Lines == 1 && m.Complaint.Repair == spec.NoRepair:
		m.Complaint.Lines = 0
	default:
		m.Complaint.over, m.Complaint.mayGoOn = w.here(), perhaps
	}
	if !perhaps {
		delete(w.complaints, key)
	}
}

// FailsToWrite reports whether a server says that it cannot write to its disk. All adapters begin that trouble with the same words.
func FailsToWrite(n *spec.Note) bool {
	return n.Kind == spec.Trouble && strings.HasPrefix(n.Text, "could not write")
}

// MayGoOn reports whether the line of [OverAt] leaves a doubt.
func MayGoOn(c *Complaint) bool { return c.mayGoOn }

// OverAt returns the line which shows that a trouble has ended. Few troubles have one.
func OverAt(c *Complaint) Place { return c.over }

// complained is a line about a failed connection whose error may follow on the next line.
type complained struct {
	watch  *Watch
	moment *Moment
	before Complaint // of the moment, without the line
	note   spec.Note
}

// explain counts the line anew, if it is that of an observation which has got its error by now.
func (c *complained) explain(s *Observation) {
	if c == nil || c.moment.Complaint.Until.Ref != s.Last.Ref || s.Note.Cause == spec.NoCause {
		return
	}
	*c.moment.Complaint = c.before
	c.note.Cause = s.Note.Cause
	c.note.Text = s.Note.Text
	c.watch.complainsAt(s.Last, c.moment.Server, &c.note)
}

// itself reports whether a server names itself in a line. It is never out of its own reach: one part of it was too slow to answer
// another, such as the controller and the broker in one process of Kafka's.
func (w *Watch) itself(id spec.ID, n *spec.Note) bool {
	return id != spec.Nil && w.group != nil && n.Peer == id
}

// settled reports whether m is a complaint of which nothing is left: its line counts for another one, it precedes the first step of
// its log, or it is a pre-vote that was followed by a campaign or a new leader.
func (w *Watch) settled(m *Moment) bool {
	if m.Kind != Troubled {
		return false
	}
	if w.precedesFirstStep(m) {
		return true
	}
	if m.Complaint.Kind != spec.AsksFirst {
		return m.Complaint.Lines == 0
	}
	later := func(line spec.Ref) bool { return CompareLines(line, m.Ref, w.Backwards) > 0 }
	hasLane := int(m.Server) < len(w.lanes) && w.lanes[m.Server] != nil
	return later(w.elected) || hasLane && later(w.lanes[m.Server].campaigned)
}

// precedesFirstStep reports whether a complaint lies between the start of a process and the first step of its log, and the health does
// not depend on it. A server that starts complains until it has found its peers. In a log that begins later, such a line may be the
// cause of that step.
func (w *Watch) precedesFirstStep(m *Moment) bool {
	c := m.Complaint
	// Earlier releases saved all such complaints of a single log without their server, but did not set ofProcess.
	hadNoWriter := m.Server == spec.Nil && c.ofProcess
	if !hadNoWriter || c.writer == nil || !c.writer.HasStepped() || w.isShared() {
		return false
	}
	isItsStart := func(o *Observation) bool {
		return o.Kind == ProcessStarted && o.Log == c.writer && CompareLines(o.Ref, m.Ref, w.Backwards) < 0
	}
	return c.Repair == spec.NoRepair && !FailsToWrite(&c.Note) && slices.ContainsFunc(w.journal.observations, isItsStart)
}

// add counts later lines of the same kind.
func (c *Complaint) add(later *Complaint) {
	sameNumbers := later.Text == c.Text && later.Has == c.Has && (later.Of == c.Of || c.Kind == spec.Lags) && later.Took == c.Took
	c.varied = c.varied || later.varied || !sameNumbers && c.Cause == spec.NoCause
	c.Took = max(c.Took, later.Took)
	c.Until, c.over, c.mayGoOn = later.Until, later.over, later.mayGoOn
	c.Lines += later.Lines
}

// Troubles returns one moment for each kind of trouble of each server, with all its episodes added up. others names the
// servers that a complaint is about.
func Troubles(moments []*Moment, others func(*Moment) string) (all []*Moment) {
	type kind struct {
		complaint
		others string
	}
	sums := make(map[kind]*Complaint)
	for _, m := range moments {
		if m.Kind != Troubled {
			continue
		}
		c := m.Complaint
		key := kind{complaintOf(m.Server, &c.Note), others(m)}
		key.peer, key.other = spec.Nil, "" // a server may have several names
		if sum := sums[key]; sum != nil {
			sum.add(c)
			continue
		}
		first := *m
		first.Complaint = new(*c)
		sums[key], all = first.Complaint, append(all, &first)
	}
	return all
}

// WithoutNumbers returns the text of a note with "#" for each number, so that like lines compare equal.
func WithoutNumbers(text string) string { return numbers.ReplaceAllString(text, "#") }

// Varies reports whether the lines of a complaint differ in their numbers.
func Varies(c *Complaint) bool { return c.varied }

// IsOfProcess reports whether the lines of a complaint name no group.
func IsOfProcess(c *Complaint) bool { return c.ofProcess }

// WriterOf returns the log that has the first line of a complaint, or nil.
func WriterOf(c *Complaint) *Process { return c.writer }

// Complaints returns the moments of the first group in which a server reports trouble. Unlike [Watch.Timelines], it settles nothing.
func (w *Watch) Complaints() []*Moment {
	return slices.DeleteFunc(slices.Clone(w.moments), func(m *Moment) bool { return m.Kind != Troubled })
}
