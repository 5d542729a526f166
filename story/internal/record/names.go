package record

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// SharedLog reports whether several servers write the only log. Then a line that names no server says nothing.
func (w *Watch) SharedLog() bool {
	if w.Merged { // the caller has sorted the lines by server
		return false
	}
	for _, part := range append([]*Watch{w}, w.others...) {
		if part != nil && part.isShared() {
			return true
		}
	}
	return w.hasSeveralOwners()
}

// hasSeveralOwners reports whether several servers call the only log their own, also in lines that are no steps.
func (w *Watch) hasSeveralOwners() bool {
	if w.Groups == nil || w.group != nil {
		return false
	}
	owner := ""
	for _, tie := range w.Groups.Ties() {
		if owner != "" && tie.Log != "" && tie.Log != owner {
			return true
		}
		owner = cmp.Or(owner, tie.Log)
	}
	return false
}

// isShared is [Watch.SharedLog] for the lines of one group. A server that is replaced under its own name is still one writer.
func (w *Watch) isShared() bool {
	if w.Merged {
		return false
	}
	nameOf := func(l *Lane) string { return BareName(w.group.Label(l.ID)) }
	var first *Lane
	for _, l := range w.lanes {
		switch {
		case !l.hasWritten():
		case first == nil:
			first = l
		case nameOf(l) != nameOf(first):
			return true
		}
	}
	return false
}

// hasWritten reports whether a server has lines of its own. l may be nil.
func (l *Lane) hasWritten() bool { return l != nil && (l.lines > 0 || l.spoke) }

// UnnamedServer is what sentences call the writer of a log that never names it.
const UnnamedServer = "this server"

// NameOfLog returns the name of the server that writes a log.
func (w *Watch) NameOfLog(p *Process) string {
	return cmp.Or(w.Label(p.self), w.Label(ServerRef{Name: p.Name}), UnnamedServer)
}

// Label returns the name by which an operator knows a server. A text that no group knows is its own label.
func (w *Watch) Label(x ServerRef) string {
	switch {
	case x.ID == spec.Nil && x.Name != "" && w.Groups != nil:
		return w.Groups.Label(x.Name)
	case x.ID == spec.Nil:
		return x.Name
	case w.File != "" && x.Group.Label(x.ID) == w.File:
		return UnnamedServer
	}
	return x.Group.Label(x.ID)
}

// Addresses returns all that the lines give to the id of a server.
func (w *Watch) Addresses(x ServerRef) (all []string) {
	if w.Groups == nil {
		return nil
	}
	id := x.Name
	if x.ID != spec.Nil {
		id = x.Group.NamesOf(x.ID).ID
	}
	for _, tie := range w.Groups.Ties() {
		if id != "" && tie.ID == id && tie.Address != "" && !slices.Contains(all, tie.Address) {
			all = append(all, tie.Address)
		}
	}
	return all
}

// LatestAddresses returns the last address that the lines give to each server, by its label.
func (w *Watch) LatestAddresses() map[string]string {
	latest := make(map[string]string)
	if w.Groups == nil {
		return latest
	}
	for _, tie := range w.Groups.Ties() {
		if tie.Address != "" {
			latest[w.Groups.Label(cmp.Or(tie.ID, tie.Name, tie.Log, tie.Address))] = tie.Address
		}
	}
	return latest
}

// Knows reports whether a name is that of a server, as far as the lines say.
func (w *Watch) Knows(x ServerRef) bool {
	if x.ID != spec.Nil || w.Groups == nil {
		return x.ID != spec.Nil
	}
	const few = 4 // all groups of a trace know the same servers, and there may be thousands
	groups := w.Groups.List[:min(len(w.Groups.List), few)]
	return w.Groups.Label(x.Name) != x.Name || slices.ContainsFunc(groups, func(g *spec.Group) bool { return g.Find(x.Name) != spec.Nil })
}

// only is the server that wrote all lines; Nil if there are several.
func (w *Watch) only() (id spec.ID) {
	for _, l := range w.lanes {
		if l.hasWritten() {
			if id != spec.Nil {
				return spec.Nil
			}
			id = l.ID
		}
	}
	return id
}

// HasStepped reports whether the log has had a step, which names its server.
func (p *Process) HasStepped() bool { return p.self.ID != spec.Nil }
