package hashicorpdisk

import (
	"io"
	"os"

	"github.com/tinylib/msgp/msgp"
)

// Raft knows a server of Consul only by a generated id. Its name is in the catalog, where each node is registered.

// consulRegister is the first byte of a request that registers a node, in the log and in a snapshot.
const consulRegister = 0

func (r *reader) noteRegistration(e entry) {
	if e.kind == command && len(e.data) > 0 && e.data[0] == consulRegister {
		_, _ = r.registration(e.data[1:]) // other programs write other things
	}
}

// noteRegistrations reads the nodes, with which a snapshot begins after its header.
func (r *reader) noteRegistrations(path string) {
	const enough = 16 << 20
	f, err := os.Open(path)
	if err != nil {
		return
	}
	defer f.Close()
	data, _ := io.ReadAll(io.LimitReader(f, enough)) // a name that is not found is no harm
	data, err = msgp.Skip(data)
	for err == nil && len(data) > 0 {
		if data[0] == consulRegister {
			data, err = r.registration(data[1:])
		} else {
			data, err = msgp.Skip(data[1:])
		}
	}
}

func (r *reader) registration(request []byte) (rest []byte, err error) {
	var id, node []byte
	rest, err = fieldsOf(request, func(key string, v []byte) (rest []byte, err error) {
		switch key {
		case "ID":
			id, rest, err = blob(v)
		case "Node":
			node, rest, err = blob(v)
		default:
			rest, err = msgp.Skip(v)
		}
		return rest, err
	})
	if name := printable(node); err == nil && len(id) > 0 && name != "" {
		r.disk.Names[string(id)] = name
	}
	return rest, err
}
