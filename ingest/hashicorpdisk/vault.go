package hashicorpdisk

import (
	"bytes"

	"github.com/tracecheck/tracecheck/ingest/bolt"
	"github.com/tracecheck/tracecheck/ingest/protobuf"
	"github.com/tracecheck/tracecheck/survivors"
)

// vaultName is the database beside the folder "raft" in which Vault keeps its data.
const vaultName = "vault.db"

// vault reads which entry Vault applied last, and who voted then. Its database stands for a snapshot.
func (r *reader) vault(db *bolt.File) {
	d := r.disk
	config := bucket(d, db, "config")
	if config == nil {
		return
	}
	var at survivors.ID
	protobuf.Fields(value(d, config, "latest_indexes"), func(number int, v uint64, _ []byte) {
		switch number {
		case 1:
			at.Term = v
		case 2:
			at.Index = v
		}
	})
	var index uint64
	var servers []server
	protobuf.Fields(value(d, config, "latest_config"), func(number int, v uint64, b []byte) {
		if number == 1 {
			index = v
		} else {
			servers = append(servers, vaultServer(b))
		}
	})
	if at.Index > 0 {
		r.load(at, r.config(index, servers))
	}
}

func vaultServer(message []byte) (s server) {
	protobuf.Fields(message, func(number int, v uint64, b []byte) {
		switch number {
		case 1:
			s.Suffrage = v
		case 2:
			s.ID = string(b)
		case 3:
			s.Address = string(b)
		}
	})
	return s
}

// isVaultCommand reports whether an entry writes one of the keys that Vault keeps for itself. It is a list of operations
// in protobuf, and each has its key in field 3.
func isVaultCommand(e entry) (found bool) {
	whole := protobuf.Fields(e.data, func(number int, _ uint64, operation []byte) {
		protobuf.Fields(operation, func(field int, _ uint64, key []byte) {
			found = found || number == 1 && field == 3 && bytes.HasPrefix(key, []byte("core/"))
		})
	})
	return whole && found
}
