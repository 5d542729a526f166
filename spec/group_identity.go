package spec

import (
	"cmp"
	"slices"
	"strings"
)

// This file decides whether two names mean one server. A log may call it by its id, its name or its address, and an address may
// pass to another server. group_roster.go uses these answers. Here a log is the file that a server writes, not Raft's log.

// identity is one server with all its names.
type identity struct {
	names []name   // in order of appearance; some may have passed to other servers since
	keys  []string // what groups have interned it as; several if it was first taken for several servers

	log, given, file string // see [Names]

	address string // the last address that its own log has given it; empty if there is none
}

// add gives s a name. If s has it already, add only notes whether its own log now confirms it.
func (s *identity) add(n name) {
	if n.own && n.kind == byAddress {
		s.address = n.text
	}
	i := slices.IndexFunc(s.names, func(old name) bool { return old.text == n.text && old.kind == n.kind })
	if i < 0 {
		s.names = append(s.names, n)
		return
	}
	s.names[i].own = s.names[i].own || n.own
}

// absorb takes over the names of another identity, which has turned out to be the same server.
func (s *identity) absorb(other *identity) {
	for _, n := range other.names {
		s.add(n)
	}
	s.keys = append(s.keys, other.keys...)
	s.given = cmp.Or(s.given, other.given)
	s.file = cmp.Or(s.file, other.file)
}

// first returns its first name of a kind, or "".
func (s *identity) first(kind nameKind) string {
	for _, n := range s.names {
		if n.kind == kind {
			return n.text
		}
	}
	return ""
}

// has reports whether a line has given it that name, as that kind.
func (s *identity) has(n name) bool {
	return slices.ContainsFunc(s.names, func(old name) bool { return old.text == n.text && old.kind == n.kind })
}

// differs reports whether it has names of that kind, and n is not one of them.
func (s *identity) differs(n name) bool { return s.first(n.kind) != "" && !s.has(n) }

// onlyLogName reports whether a text is the name of its log, and no line has called it so.
func (s *identity) onlyLogName(text string) bool {
	return text == s.log && !slices.ContainsFunc(s.names, func(n name) bool { return n.text == text })
}

// insistsOn reports whether its own log gives it a name. What other logs say cannot take that away. Of several
// addresses, any may have passed on.
func (s *identity) insistsOn(text string) bool {
	i := slices.IndexFunc(s.names, func(n name) bool { return n.own && n.text == text })
	return i >= 0 && (s.names[i].kind != byAddress || s.countOwnNames(byAddress) == 1)
}

// hasLeft reports whether its own log gives it an address before the one that it has now.
func (s *identity) hasLeft(address string) bool {
	place := func(text string) int { return slices.Index(s.names, name{text: text, kind: byAddress, own: true}) }
	return place(address) >= 0 && place(address) < place(s.address)
}

// countOwnNames counts the names of a kind that its own log gives it.
func (s *identity) countOwnNames(kind nameKind) (count int) {
	for _, n := range s.names {
		if n.own && n.kind == kind {
			count++
		}
	}
	return count
}

// knownOnlyAs reports whether n is the one address of a log that never shows an id. Whoever is at that address is this
// server, even with a new id after it lost its disk.
func (s *identity) knownOnlyAs(n name) bool {
	return n.kind == byAddress && s.countOwnNames(byID) == 0 && s.insistsOn(n.text)
}

// fits reports whether all names on a line may belong to s. via is the one among them by which s was found.
func (s *identity) fits(line []name, via name) bool {
	if via.kind == byID && s.has(via) || s.knownOnlyAs(via) {
		return true
	}
	// Another id or name means another server. An address may change, so it counts only if s was found by the name of its file.
	guessed := s.onlyLogName(via.text)
	return !slices.ContainsFunc(line, func(n name) bool { return s.differs(n) && (n.kind != byAddress || guessed) })
}

// mayBe reports whether this server, which holds the name via, may be the same as another.
func (s *identity) mayBe(other *identity, via name) bool {
	switch {
	case s.log != "" && other.log != "": // two logs are two servers
		return false
	case via.kind == byID && s.has(via): // they share an id
		return true
	case s.first(byID) != "" && other.first(byID) != "": // two ids are two servers, unless s got a new id at its old address
		return s.knownOnlyAs(via) && other.first(byAddress) == ""
	}
	otherName := name{text: other.first(byName), kind: byName}
	return otherName.text == "" || !s.differs(otherName)
}

// label returns the name that an operator knows best, or "" if it has only a random id.
func (s *identity) label() string {
	id := s.first(byID)
	if looksRandom(id) {
		id = ""
	}
	return cmp.Or(s.given, s.first(byName), id, s.first(byAddress), s.file)
}

// looksRandom reports whether an id is a UUID or a long hexadecimal number.
func looksRandom(id string) bool {
	const shortest = 12
	return len(id) >= shortest && strings.Trim(id, "0123456789abcdef-") == ""
}
