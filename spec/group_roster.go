package spec

import (
	"slices"
	"strconv"
)

// This file learns which names belong to one server, from lines such as "n1 has the id 5783 and listens on 10.0.0.1". [Groups.Tie]
// is the entry point. Here a log is the file that a server writes, and the holder of a name is the server that has it now.

// Names are the names that one line gives to one server. Any of them may be empty. See [Groups.Tie].
type Names struct {
	// ID is what the protocol counts votes by, even if it looks like an address: "5783384be9eeae8f". Two ids are two
	// servers, unless one Log claims both.
	ID string

	Name    string // from the server's configuration: "n1"
	Address string // where its peers reach it: "10.0.0.1:8300". It may pass to another server.

	// Log is set if a server speaks of itself in a log whose other lines do not name it. It is what the caller passes to
	// [Group.Owner] for that log. Two logs are two servers.
	Log string

	// Cluster is the id or name of the server's cluster. Logs that name different clusters are not checked together.
	Cluster string

	// Given and File come from whoever opened the log, not from its lines: the name that the user gave to the server, and
	// the name of its file without the folder and the suffix. If both File and Log are set, [Group.NameOf] returns Log.
	Given, File string
}

// nameKind is one of the kinds of [Names]. An earlier kind identifies a server better than a later one.
type nameKind uint8

const (
	byID nameKind = iota
	byName
	byAddress
)

// name is one name of a server.
type name struct {
	text string
	kind nameKind
	own  bool // the server's own log says so
}

// list returns the names that lines use, the best first.
func (n *Names) list() []name {
	own := n.Log != ""
	all := []name{{n.ID, byID, own}, {n.Name, byName, own}, {n.Address, byAddress, own}}
	return slices.DeleteFunc(all, func(n name) bool { return n.text == "" })
}

// roster knows who is who in one trace. All groups of the trace share it.
type roster struct {
	holders map[string]*identity // who has a name now
	logs    map[string]*identity // by [Names.Log]
	keys    map[string]*identity // by the name under which groups intern the server

	ties []Names // in order of appearance, each once
	tied map[Names]bool
	late int // see [Groups.LateTies]
}

// maxTies limits the memory of a roster. Further ties are ignored, so that each new name is a server of its own.
const maxTies = 1 << 16

// Tie records that names belong to one server. From then on [Group.Server] returns one id for all of them, in every
// group of the trace. A name that another server had, such as a reused address, passes to this one.
//
// If a group has already given out two ids for the server, they stay valid; see [Group.Current].
func (gs *Groups) Tie(n Names) {
	r := gs.needRoster()
	if !r.tied[n] {
		if len(r.ties) == maxTies {
			return
		}
		r.tied[n] = true
		r.ties = append(r.ties, n)
	}
	// Find the server that the line is about, and give it each name.
	names := n.list()
	for _, name := range names {
		gs.enrol(name.text)
	}
	gs.enrol(n.Log)
	server := r.subject(n.Log, names)
	for _, name := range names {
		server = r.give(server, name, names)
	}
	if n.Log != "" && (n.ID != "" || n.Name != "") { // the server has named itself, so the name of its file is no longer needed
		r.dropLogName(server)
	}
	if n.File != "" {
		server.file = n.File
	}
	if n.File != "" && n.Log != "" {
		r.ensureKey(server, n.Log) // before a line calls it otherwise; see [Names.File]
	}
	if n.Given != "" {
		server.given = n.Given
		if r.holders[n.Given] == nil {
			r.holders[n.Given] = server
		}
	}
}

// Ties returns what was passed to [Groups.Tie], each once. Tying them in another trace before its first line makes the
// names known there from the start. The caller must not change the slice.
func (gs *Groups) Ties() []Names {
	if gs.roster == nil {
		return nil
	}
	return gs.roster.ties
}

// LateTies counts the ties that came after both names had been used as different servers.
func (gs *Groups) LateTies() int {
	if gs.roster == nil {
		return 0
	}
	return gs.roster.late
}

func (gs *Groups) needRoster() *roster {
	if gs.roster == nil {
		gs.roster = &roster{
			holders: make(map[string]*identity), logs: make(map[string]*identity), keys: make(map[string]*identity),
			tied: make(map[Names]bool),
		}
		for _, g := range gs.List {
			g.roster = gs.roster
		}
	}
	return gs.roster
}

// enrol adds a name that a group has interned before any line tied it to another.
func (gs *Groups) enrol(text string) {
	r := gs.roster
	if r.holders[text] != nil || r.keys[text] != nil {
		return
	}
	if slices.ContainsFunc(gs.List, func(g *Group) bool { return g.ids[text] != Nil }) {
		server := &identity{keys: []string{text}}
		r.holders[text], r.keys[text] = server, server
	}
}

// subject returns the server that a line speaks of: the owner of the log, or else the holder of its best name.
func (r *roster) subject(log string, names []name) *identity {
	if log != "" {
		return r.owner(log)
	}
	var guessed *identity
	for _, n := range names {
		holder := r.holders[n.text]
		switch {
		case holder == nil || !holder.fits(names, n): // the name is new, or was another server's
		case holder.onlyLogName(n.text): // only a file is named so; another name may match better
			guessed = holder
		default:
			return holder
		}
	}
	if guessed != nil {
		return guessed
	}
	return &identity{}
}

// owner returns the server that writes a log. Peers may call it by the name of the log, until a line says otherwise.
func (r *roster) owner(log string) *identity {
	server := r.logs[log]
	if server != nil {
		return server
	}
	holder := r.holders[log]
	if holder != nil && holder.log == "" { // peers have used that name, and the server has no other log
		server = holder
	} else {
		server = &identity{}
	}
	if holder == nil {
		r.holders[log] = server
	}
	server.log, r.logs[log] = log, server
	return server
}

// dropLogName stops taking the name of a server's log for a name of the server.
func (r *roster) dropLogName(server *identity) {
	if server.onlyLogName(server.log) && r.holders[server.log] == server && server.given != server.log {
		delete(r.holders, server.log)
	}
}

// give gives one of the names of a line to a server. If its holder is the same server, the two become one, which is
// returned. Otherwise the name passes to the server, as a reused address does. What a server's own log says always counts, but what
// other logs say of it yields to better evidence.
func (r *roster) give(server *identity, n name, line []name) *identity {
	holder := r.holders[n.text]
	switch {
	case holder == nil || holder == server: // nobody contests the name
	case holder.fits(line, n) && holder.mayBe(server, n): // nothing tells the two apart
		server = r.merge(server, holder)
	case !n.own && holder.insistsOn(n.text): // the holder's own log claims the name
		return server
	case !n.own && (holder.address == n.text || server.hasLeft(n.text)): // a stored list of members may have old addresses
		return server
	}
	r.holders[n.text] = server
	server.add(n)
	return server
}

// merge makes one server of two. The one with a log keeps its id, because the machine knows its state.
func (r *roster) merge(kept, gone *identity) *identity {
	if gone.log != "" {
		kept, gone = gone, kept
	}
	if len(kept.keys) > 0 && len(gone.keys) > 0 {
		r.late++
	}
	for _, key := range gone.keys {
		r.keys[key] = kept
		if r.holders[key] == gone {
			r.holders[key] = kept
		}
	}
	for _, n := range gone.names {
		if r.holders[n.text] == gone {
			r.holders[n.text] = kept
		}
	}
	kept.absorb(gone)
	if r.holders[gone.given] == gone {
		r.holders[gone.given] = kept
	}
	return kept
}

// ensureKey chooses the name under which groups intern a server, if it has none yet. That is the first name by which it was called.
// If another server has that key, it is one of its other names, or else a numbered one such as "n1#2".
func (r *roster) ensureKey(server *identity, called string) {
	if len(server.keys) > 0 {
		return
	}
	key := called
	for i := 0; r.keys[key] != nil; i++ {
		if i < len(server.names) {
			key = server.names[i].text
		} else {
			key = called + "#" + strconv.Itoa(i-len(server.names)+2)
		}
	}
	server.keys, r.keys[key] = []string{key}, server
}
