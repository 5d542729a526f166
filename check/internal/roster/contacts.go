package roster

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// This file records which peers each log mentions, and whether its writer has heard from them or only failed to reach them. From that
// it lists the members that are mentioned but have no known log. identify.go matches those with the logs that do not name their server.

// contact is the strongest sign of life of a peer in a log.
type contact uint8

const (
	notMentioned contact = iota
	named                // the writer takes it for its leader
	onlyMissed           // the writer complains that it does not reach the peer
	heard                // a message of the peer has arrived
)

var contactOfNote = map[spec.NoteKind]contact{
	spec.CannotReach: onlyMissed, spec.LosesLeader: onlyMissed,
	spec.Reaches: heard, spec.Replicates: heard, spec.Refuses: heard, spec.HearsLeader: heard,
}

// collectContact notes what a line shows of a peer. group may be nil.
func (s *survey) collectContact(a *spec.Action, group *spec.Group, isStep bool) {
	if a.Note.Leader != spec.Nil && group != nil {
		s.lastLeader = group.NameOf(a.Note.Leader)
		s.leaders[s.lastLeader] = true
		s.noteContact(s.lastLeader, named)
	}
	peer, c := a.Note.Peer, contactOfNote[a.Note.Kind]
	if isStep && a.Kind == spec.Receive {
		peer, c = a.Message.From, heard
	}
	switch {
	case c == notMentioned:
	case peer != spec.Nil && group != nil:
		s.noteContact(group.NameOf(peer), c)
	case a.Note.Other != "":
		s.noteContact(a.Note.Other, c)
	}
}

func (s *survey) noteContact(name string, c contact) {
	if s.contacts == nil {
		s.contacts = map[string]contact{}
	}
	s.contacts[name] = max(s.contacts[name], c)
}

// stranger is a member that the logs mention, and that no log is known to be from.
type stranger struct {
	spec.Names
	contact contact   // the strongest in any log
	by      []*Server // those that mention it
}

func (m *stranger) label() string { return cmp.Or(m.Name, m.ID, m.Address) }

// sign says what the lines call the member. It is empty for one that has only the name of its log.
func (m *stranger) sign() string {
	if m.label() == "" {
		return ""
	}
	return "the lines call it " + cmp.Or(m.Address, m.ID)
}

// strangers returns the members without a known log that the lines so far mention, each once.
func (c *Cluster) strangers() (all []*stranger) {
	var ties []spec.Names
	for _, s := range c.Servers {
		ties = append(ties, s.sum.ties...)
	}
	owners := newDirectory(c.Servers).owners
	hasLog := func(name string) bool { return len(owners[name])+len(owners[withoutDomain(name)]) > 0 }
	for _, s := range c.Servers {
		for _, name := range slices.Sorted(maps.Keys(s.sum.contacts)) {
			names := namesOf(name, ties)
			if name == unnamed || slices.ContainsFunc([]string{name, names.ID, names.Name, names.Address}, hasLog) {
				continue
			}
			k := slices.IndexFunc(all, func(m *stranger) bool { return m.Names == names })
			if k < 0 {
				k, all = len(all), append(all, &stranger{Names: names})
			}
			all[k].contact, all[k].by = max(all[k].contact, s.sum.contacts[name]), slices.Compact(append(all[k].by, s))
		}
	}
	return all
}

// contactsOf returns those of some members that a server mentions.
func contactsOf(s *Server, members []*stranger) []*stranger {
	return slices.DeleteFunc(slices.Clone(members), func(m *stranger) bool { return !slices.Contains(m.by, s) })
}

// withoutDomain returns "n1" for "n1.global".
func withoutDomain(name string) string {
	first, _, _ := strings.Cut(name, ".")
	return first
}

// namesOf returns the id, name and address of the server that the lines call name. A tie is a set of names that one line gives to the
// same server. One may link the id to the address, and another the address to the name, so the loop goes over the ties twice.
func namesOf(name string, ties []spec.Names) (all spec.Names) {
	known := []string{name}
	for _, tie := range slices.Concat(ties, ties) {
		if names := []string{tie.ID, tie.Name, tie.Address}; shares(known, names) {
			known = append(known, slices.DeleteFunc(names, func(text string) bool { return text == "" })...)
			all = spec.Names{ID: cmp.Or(all.ID, tie.ID), Name: cmp.Or(all.Name, tie.Name), Address: cmp.Or(all.Address, tie.Address)}
		}
	}
	if strings.Contains(name, ":") {
		return cmp.Or(all, spec.Names{Address: name})
	}
	return cmp.Or(all, spec.Names{ID: name})
}
