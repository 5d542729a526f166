package story

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// Complaint is one kind of trouble that a server reports, often in many lines.
type Complaint struct {
	spec.Note          // from the line with the longest Took; Has and Of come from the last line
	First     uint64   // the value of Has in the first line
	Others    []string // other servers that the lines name, and that the group does not know by that name
	Lines     uint64
	Until     Place // the last line
}

// pause is the silence after which the same trouble is a new episode. A failed connection is retried
// within seconds. Other trouble is logged every few minutes.
func pause(kind spec.NoteKind) span {
	if kind == spec.CannotReach || kind == spec.LosesLeader {
		return 10 * second
	}
	return 10 * minute
}

// complaint is the key that groups lines into one [Complaint].
type complaint struct {
	server spec.ID
	kind   spec.NoteKind
	about  string // the text of the note, without its numbers
}

var numbers = regexp.MustCompile(`[0-9][0-9.,]*( ?(ns|µs|us|ms|s|min|h)\b)?`)

func complaintOf(id spec.ID, n *spec.Note) complaint {
	key := complaint{id, n.Kind, n.Text}
	if strings.ContainsAny(n.Text, "0123456789") {
		key.about = numbers.ReplaceAllString(n.Text, "#")
	}
	return key
}

// complains records a line in which a server reports trouble.
func (w *Watch) complains(id spec.ID, n *spec.Note) {
	if n.Kind == spec.CannotReach && w.itself(id, n) {
		return
	}
	key := complaintOf(id, n)
	m, now := w.complaints[key], w.here()
	if m == nil || w.settled(m) || now.Time-m.Complaint.Until.Time > int64(pause(n.Kind)) {
		m = w.moment(&Moment{Kind: Troubled, Server: id, Complaint: &Complaint{Note: *n, First: n.Has}})
		w.complaints[key] = m
	}
	c := m.Complaint
	c.add(n, 1, now)
	if n.Other != "" && !slices.Contains(c.Others, n.Other) {
		c.Others = append(c.Others, n.Other)
	}
	if n.Peer != spec.Nil && !slices.Contains(m.With, n.Peer) {
		m.With = append(m.With, n.Peer)
	}
}

// itself reports whether a server names itself in a line. It is never out of its own reach: one part of it was too slow to answer
// another, such as the controller and the broker in one process of Kafka's.
func (w *Watch) itself(id spec.ID, n *spec.Note) bool {
	if id == spec.Nil {
		id = w.only()
	}
	return id != spec.Nil && w.group != nil && (n.Peer == id || n.Other != "" && n.Other == w.group.NameOf(id))
}

// troubled describes a complaint, without a full stop.
func (s *Story) troubled(m *Moment) string {
	c, x := m.Complaint, s.Name(m.Server)
	switch c.Kind {
	case spec.CannotReach:
		text := fmt.Sprintf("%s could not reach %s", x, s.others(m))
		if d := span(c.Took); d > 0 && len(m.With)+len(c.Others) == 1 {
			return text + " for " + d.String()
		}
		return text + s.again(m)
	case spec.LosesLeader:
		text := x + " stopped hearing from its leader"
		if len(m.With) == 1 {
			text = fmt.Sprintf("%s stopped hearing from its leader %s", x, s.Name(m.With[0]))
		}
		if d := span(c.Took); d > 0 {
			return text + " for " + d.String()
		}
		return text + s.again(m)
	case spec.DropsLeader:
		return x + " " + cmp.Or(c.Text, "stopped following "+s.others(m)) + s.again(m)
	case spec.AsksFirst:
		return x + " started a pre-vote and is not seen to get past it" + s.again(m)
	case spec.NoMajority:
		return x + " asked for votes and got no majority" + s.again(m)
	case spec.Lags:
		return s.lags(m)
	case spec.StartsEmpty:
		return x + " starts without a log, although it is a member: its data is lost, or it was never started before"
	}
	text := strings.NewReplacer("{peer}", s.others(m), "{took}", span(c.Took).String(), "{has}", thousands(int(c.Has)), "{of}", thousands(int(c.Of))).Replace(c.Text)
	return x + " " + text + s.again(m)
}

// others names the servers that a complaint is about.
func (s *Story) others(m *Moment) string {
	var words []string
	for _, id := range m.With {
		if id == m.Server && len(m.With) == 1 {
			return "itself"
		}
		words = append(words, s.Name(id))
	}
	for _, name := range m.Complaint.Others {
		if !slices.ContainsFunc(words, func(word string) bool { return strings.TrimPrefix(word, "server ") == name }) {
			words = append(words, name)
		}
	}
	return listed(words)
}

// lags says how far a server is behind, and for how long it has applied nothing.
func (s *Story) lags(m *Moment) string {
	c := m.Complaint
	text := fmt.Sprintf("%s has applied %s of %s entries", s.Name(m.Server), thousands(int(c.Has)), thousands(int(c.Of)))
	if d := span(c.Until.Time - m.Time); c.First == c.Has && d >= 10*second && m.Time != 0 {
		return text + ", and not one more in " + d.String()
	}
	return text
}

// again says how often the trouble was logged: " (12 times in 4 min 3 s)".
func (s *Story) again(m *Moment) string {
	c := m.Complaint
	if c.Lines < 2 {
		return ""
	}
	text := " (" + times(int(c.Lines))
	if d := span(c.Until.Time - m.Time); d >= second && m.Time != 0 {
		text += " in " + d.String()
	}
	return text + ")"
}

// settled reports whether m is a pre-vote that was followed by a campaign or a new leader. Such a pre-vote
// is no trouble.
func (w *Watch) settled(m *Moment) bool {
	later := func(line spec.Ref) bool { return compareLines(line, m.Ref, w.Backwards) > 0 }
	return m.Kind == Troubled && m.Complaint.Kind == spec.AsksFirst && (later(w.elected) || later(w.lanes[m.Server].campaigned))
}

// weights say which trouble explains most.
var weights = map[spec.NoteKind]int{
	spec.StartsEmpty: 6, spec.Trouble: 5, spec.Lags: 5, spec.NoMajority: 4, spec.AsksFirst: 3, spec.CannotReach: 3, spec.LosesLeader: 2,
}

// Troubles returns one moment for each kind of trouble of each server, with all its episodes added up.
func (s *Story) Troubles() (all []*Moment) {
	type kind struct {
		complaint
		others string
	}
	sums := make(map[kind]*Complaint)
	for _, m := range s.Moments {
		if m.Kind != Troubled {
			continue
		}
		c := m.Complaint
		key := kind{complaintOf(m.Server, &c.Note), s.others(m)}
		if sum := sums[key]; sum != nil {
			sum.add(&c.Note, c.Lines, c.Until)
			continue
		}
		first := *m
		first.Complaint = new(*c)
		sums[key], all = first.Complaint, append(all, &first)
	}
	return all
}

// add counts more lines, the last of which is at until.
func (c *Complaint) add(n *spec.Note, lines uint64, until Place) {
	if n.Took >= c.Took {
		c.Note = *n
	}
	c.Has, c.Of, c.Until = n.Has, n.Of, until
	c.Lines += lines
}

// complaints returns sentences about the most important trouble, up to a limit.
func (s *Story) complaints(most int) (head []Sentence) {
	all := s.Troubles()
	if len(s.Reigns) > 1 { // there is enough to say without remarks
		all = slices.DeleteFunc(all, func(m *Moment) bool { return weight(m) == 0 })
	}
	slices.SortStableFunc(all, func(a, b *Moment) int {
		return cmp.Or(cmp.Compare(weights[b.Complaint.Kind], weights[a.Complaint.Kind]), cmp.Compare(b.Complaint.Lines, a.Complaint.Lines))
	})
	for _, m := range all[:min(len(all), max(most, 0))] {
		head = append(head, Sentence{capital(s.troubled(m)) + ".", m.Place})
	}
	return head
}
