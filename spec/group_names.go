package spec

import (
	"cmp"
	"strings"
)

// This file looks up a server by any of its names, and chooses the name that a report prints. group_roster.go learns which names
// belong together, or are "tied". To intern a server is to give it an [ID]. Its key is the one name under which groups do that.

// Owner interns the server that writes a log whose lines do not name it. log is any text that stands for that log, such
// as the name of its file; see [Names.Log]. An empty one is [Nil].
func (g *Group) Owner(log string) ID {
	if log == "" {
		return Nil
	}
	if g.roster == nil {
		return g.intern(log)
	}
	return g.idOf(g.roster.owner(log), log)
}

// tiedServer is [Group.Server] for a trace that has a roster.
func (g *Group) tiedServer(name []byte) ID {
	r := g.roster
	if server := r.holders[string(name)]; server != nil {
		if id := g.interned(server); id != Nil {
			return id
		}
		return g.idOf(server, string(name))
	}
	if r.keys[string(name)] != nil { // the name is only the key of another server, as when that server's file is named so
		server := &identity{}
		r.holders[string(name)] = server
		return g.idOf(server, string(name))
	}
	if id := g.ids[string(name)]; id != Nil {
		return id
	}
	return g.intern(string(name))
}

// idOf interns a server, which a line calls by some name.
func (g *Group) idOf(server *identity, called string) ID {
	if id := g.interned(server); id != Nil {
		return id
	}
	g.roster.ensureKey(server, called)
	return g.intern(server.keys[0])
}

// interned returns the id that the group has given to a server, or Nil.
func (g *Group) interned(server *identity) ID {
	for _, key := range server.keys {
		if id := g.ids[key]; id != Nil {
			return id
		}
	}
	return Nil
}

// identity returns all that is known of a server's names, or nil if it has only one.
func (g *Group) identity(id ID) *identity {
	if g.roster == nil || id == Nil {
		return nil
	}
	return g.roster.keys[g.names[id]]
}

// Find returns the server that has a name, or [Nil] if no line has shown one. It interns no unknown name. An address or
// URL with any port or none also finds the only server on that host.
func (g *Group) Find(name string) ID {
	r := g.roster
	if r == nil {
		return g.ids[name]
	}
	if id := g.ids[name]; id != Nil && r.holders[name] == nil && r.keys[name] == nil { // no line has tied this name to another
		return id
	}
	if server, called := r.find(name); server != nil {
		return g.idOf(server, called)
	}
	return Nil
}

// find returns the server that a text names, and the name by which it was found. It returns nil if there is none.
func (r *roster) find(text string) (server *identity, called string) {
	if _, address, isURL := strings.Cut(text, "://"); isURL {
		text, _, _ = strings.Cut(address, "/")
	}
	if server := r.holders[text]; server != nil {
		return server, text
	}
	// Look for the only server on that host.
	host := hostOf(text)
	for _, tie := range r.ties {
		holder := r.holders[tie.Address]
		switch {
		case holder == nil || holder == server || hostOf(tie.Address) != host: // no further server on the host
		case server != nil: // a second one, so the host is ambiguous
			return nil, ""
		default:
			server, called = holder, tie.Address
		}
	}
	if server != nil {
		return server, called
	}
	// A name may be followed by its domain or data centre: n1.dc1.
	for dot := strings.LastIndexByte(host, '.'); dot > 0; dot = strings.LastIndexByte(host, '.') {
		host = host[:dot]
		if holder := r.holders[host]; holder != nil && holder.has(name{text: host, kind: byName}) {
			return holder, host
		}
	}
	return nil, ""
}

// hostOf returns an address without its port.
func hostOf(address string) string {
	if host, _, bracketed := strings.Cut(address, "]"); bracketed {
		return strings.TrimPrefix(host, "[")
	}
	if strings.Count(address, ":") == 1 {
		return address[:strings.IndexByte(address, ':')]
	}
	return address
}

// Current returns the id that a server has now. It differs from id only if a line tied two names after each had got an
// id. Whoever lists or counts servers leaves out those for which it differs.
func (g *Group) Current(id ID) ID {
	if server := g.identity(id); server != nil {
		return g.interned(server)
	}
	return id
}

// Label returns the name by which an operator knows a server: "n1" for 5783384be9eeae8f. It is for people, and may
// improve as more lines are read. Programs get [Group.NameOf], which never changes.
func (g *Group) Label(id ID) string {
	server := g.identity(id)
	if server == nil {
		return g.names[id]
	}
	return g.roster.label(server, server.keys[0])
}

// Label is [Group.Label] for a name that [Group.NameOf] returns, or for any text that [Group.Find] knows. Any other text
// is returned as it is.
func (gs *Groups) Label(text string) string {
	r := gs.roster
	if r == nil {
		return text
	}
	server := cmp.Or(r.keys[text], r.logs[text])
	if server == nil {
		server, _ = r.find(text)
	}
	switch {
	case server == nil:
		return text
	case len(server.keys) > 0:
		return r.label(server, server.keys[0])
	}
	return r.label(server, text)
}

// label returns the label of a server that is interned under key.
func (r *roster) label(server *identity, key string) string {
	label := server.label()
	if label == "" {
		return key
	}
	// A member that was replaced has lost its name to its successor.
	if holder := r.holders[label]; holder != nil && holder != server && label != key {
		return label + " (" + key + ")"
	}
	return label
}

// NamesOf returns the first name of each kind that a server has. It leaves out the cluster.
func (g *Group) NamesOf(id ID) Names {
	s := g.identity(id)
	if s == nil {
		return Names{}
	}
	return Names{ID: s.first(byID), Name: s.first(byName), Address: s.first(byAddress), Log: s.log, Given: s.given, File: s.file}
}

// StandIn interns a further name for a server that the protocol counts as a new voter, such as after its disk was replaced.
// [CountServers] leaves it out.
func (g *Group) StandIn(name string) ID {
	before := g.Servers()
	id := g.intern(name)
	g.standIns += g.Servers() - before
	return id
}

// CountServers counts the servers of some groups of a trace. A server whose names are tied counts once, in however many
// groups it is. Any other name counts once in each group, because it may stand for another server in each.
func CountServers(groups []*Group) (count int) {
	counted := map[*identity]bool{}
	for _, g := range groups {
		for id := 1; id <= g.Servers(); id++ {
			server := g.identity(ID(id))
			if server == nil || !counted[server] {
				count++
			}
			counted[server] = true
		}
		count -= g.standIns
	}
	return count
}
