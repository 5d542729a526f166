package mapping

import (
	"cmp"
	"net"

	"github.com/tracecheck/tracecheck/spec"
)

// nameKeys are the keys of names and peerNames.
var nameKeys = map[string]bool{"id": true, "name": true, "address": true, "cluster": true}

// writer is the server that writes a log. Lines that name no server are its lines.
type writer struct {
	id   string // the last one that the log has called its own; empty if there was none
	name string // likewise, of the lines that show no id

	// changed is the first line in which the log calls another id or name its own, or 0. Such a file may mix the lines of several
	// servers, so those that name none prove nothing.
	changed spec.Ref

	cluster string // the last one that the log has named; empty if there was none

	// restarted says that a process has started since the log last named its server. Another name is then that of the same server.
	restarted bool
	mixed     spec.Ref // the first line in which the name changes without a start, or the cluster changes; or 0

	// The last two servers that envelopes have named, and whether one has come back after the other.
	signer, before string
	alternate      bool
}

// signs notes the server that the envelope of a line names.
func (w *writer) signs(server []byte) {
	if w.signer != string(server) {
		w.alternate = w.alternate || w.before == string(server)
		w.signer, w.before = string(server), w.signer
	}
}

// isOnly reports whether a server that was kept from an earlier line is the only one that can have written this one.
func (w *writer) isOnly(server []byte) bool {
	return !w.alternate && (w.signer == "" || w.signer == string(server))
}

// calls notes what the log calls its id or its name in a line.
func (w *writer) calls(last *string, now string, line spec.Ref) {
	if *last != "" && *last != now {
		w.changed = cmp.Or(w.changed, line)
		if !w.restarted {
			w.mixed = cmp.Or(w.mixed, line)
		}
	}
	*last = now
}

// newID returns the note for a line in which a restarted server has another id, or is in another cluster. It is zero for any other.
func (w *writer) newID(own spec.Names) (n spec.Note) {
	if !w.restarted {
		return n
	}
	if w.id != "" && own.ID != "" && own.ID != w.id {
		n.Kind, n.Other = spec.TakesNewID, w.id
	}
	if w.cluster != "" && own.Cluster != "" && own.Cluster != w.cluster {
		n.Kind, n.Cause, n.Text = spec.TakesNewID, spec.OtherCluster, own.Cluster
	}
	return n
}

// tie tells the trace which names belong to one server. It returns the note of [writer.newID].
func (d *decoder) tie(r *parsedLine) (change spec.Note) {
	if peer := d.names(r, r.row.peerNames); peer != (spec.Names{}) {
		d.groups.Tie(peer)
	}
	own := d.names(r, r.row.names)
	if own == (spec.Names{}) {
		return change
	}
	w := &d.writer
	change, w.cluster = w.newID(own), cmp.Or(own.Cluster, w.cluster)
	if change.Cause == spec.OtherCluster { // its terms are no longer those of the other logs
		w.mixed = cmp.Or(w.mixed, r.ref)
	}
	if own.ID != "" {
		w.calls(&w.id, own.ID, r.ref)
		w.restarted = false
	} else if own.Name != "" {
		w.calls(&w.name, own.Name, r.ref)
	}
	if w.changed == 0 {
		own.Log = d.file
	} else { // two ids of one log would become one server
		own.ID = w.id
	}
	d.groups.Tie(own)
	if r.unnamed && w.id != "" {
		r.server = []byte(w.id)
	}
	return change
}

// Node implements [adapters.Hosted].
func (d *decoder) Node(line []byte) []byte {
	if p := d.mapping.node; p != nil {
		return submatch(p, line, p.FindSubmatchIndex(line), "node")
	}
	return nil
}

// names evaluates names or peerNames.
func (d *decoder) names(r *parsedLine, values []value) (n spec.Names) {
	for _, v := range values {
		switch text := string(d.value(r, v)); v.key {
		case "id":
			n.ID = text
		case "name":
			n.Name = text
		case "cluster":
			n.Cluster = text
		case "address":
			if !isWildcard(text) {
				n.Address = text
			}
		}
	}
	return n
}

// isWildcard reports whether an address is one that any server may listen on, such as 0.0.0.0:6222.
func isWildcard(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && (host == "" || net.ParseIP(host).IsUnspecified())
}

// serverOf interns the server of a line.
func (d *decoder) serverOf(r *parsedLine, g *spec.Group) spec.ID {
	if r.unnamed && d.writer.changed == 0 && d.file != "" {
		return g.Owner(d.file)
	}
	return g.Server(r.server)
}
