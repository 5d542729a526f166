package hashicorpdisk

import (
	"bytes"
	"fmt"
	"os"

	"github.com/tracecheck/tracecheck/ingest/bolt"
	"github.com/tracecheck/tracecheck/ingest/internal/boltrows"
	"github.com/tracecheck/tracecheck/ingest/protobuf"
	"github.com/tracecheck/tracecheck/internal/states"
	"github.com/tracecheck/tracecheck/survivors"
)

// vaultName is the database beside the folder "raft" in which Vault keeps its data.
const vaultName = "vault.db"

// clusterInfo is the key under which Vault keeps the name and the id of its cluster.
const clusterInfo = "core/cluster/local/info"

// vaultDatabase reads vault.db. If it is sound, its rows can be compared. They are encrypted once, by the leader, so that
// needs no key.
func (r *reader) vaultDatabase(path string) error {
	d := r.disk
	rows := boltrows.File{Path: path}
	err := r.open(path, func(db *bolt.File) {
		rows.Transaction = db.Transaction()
		r.vault(db)
	})
	if err != nil || d.Snapshot.Index == 0 {
		return err
	}
	if err := rows.Unchanged(); err != nil {
		return fmt.Errorf("%s: %w", d.Path, err)
	}
	info, err := os.Stat(path)
	if err != nil || len(d.Damage) > 0 {
		return err
	}
	d.DataPath = path
	d.Data = &states.Database{
		Size: info.Size(), Applied: d.Snapshot.Index, Log: &states.Log{},
		Tables: map[states.Part]func() states.Cursor{states.Keys: rows.Rows("data", withoutChunks)},
	}
	return nil
}

// withoutChunks leaves out the pieces of a large write, which a server keeps until it has all of them.
func withoutChunks(key, value []byte) (_, _ []byte) {
	if bytes.HasPrefix(key, []byte("raftchunking/")) {
		return nil, nil
	}
	return key, value
}

// The types of Vault's operations that write.
const (
	vaultDelete = 1
	vaultPut    = 2
)

// vaultWrites reads what an entry asks for. A piece of a large write is no whole list of operations, and may write any key.
func vaultWrites(e entry) (all []states.Write) {
	if e.kind != command {
		return nil
	}
	known := true
	whole := protobuf.Fields(e.data, func(number int, _ uint64, operation []byte) {
		var kind uint64
		var key, value []byte
		whole := protobuf.Fields(operation, func(field int, v uint64, b []byte) {
			switch field {
			case 1:
				kind = v
			case 3:
				key = b
			case 4:
				value = b
			}
		})
		switch {
		case number != 1:
		case !whole || kind == 0:
			known = false
		case kind == vaultPut:
			all = append(all, states.Write{Part: states.Keys, Row: states.Hash(key), Sum: states.Sum(value)})
		case kind == vaultDelete:
			all = append(all, states.Write{Part: states.Keys, Row: states.Hash(key)})
		}
	})
	if !whole || !known {
		return []states.Write{{}}
	}
	return all
}

// trimWrites keeps the writes only if they are those of the log that counts.
func (r *reader) trimWrites() {
	d := r.disk
	if d.Data == nil {
		return
	}
	switch log := d.Data.Log; {
	case len(d.Log) > 0 && log.Last == d.Last().Index:
		log.First = max(log.First, d.First())
	case log.Last > 0 && log.Last < d.Data.Applied: // only where it ends is of use
		*log = states.Log{First: log.Last + 1, Last: log.Last}
	default:
		d.Data.Log = nil
	}
}

// vault reads which entry Vault applied last, and who voted then. Its database stands for a snapshot.
func (r *reader) vault(db *bolt.File) {
	d := r.disk
	config := bucket(d, db, "config")
	if config == nil {
		return
	}
	if data := bucket(d, db, "data"); data != nil {
		if info := value(d, data, clusterInfo); info != nil {
			d.Origin = states.Sum(info)
		}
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
