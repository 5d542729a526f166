package etcddisk

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/ingest/internal/boltrows"
	"github.com/tracecheck/tracecheck/ingest/protobuf"
	"github.com/tracecheck/tracecheck/internal/states"
)

// data returns the database for a comparison. Each row has only what all members must agree on.
func (db *database) data(file boltrows.File, size int64) *states.Database {
	history := &states.History{
		Revision:  max(db.lastChange, db.compacted, 1),
		Compacted: db.compacted,
		Open:      file.Rows("key", nil),
		Decode:    decodeChange,
	}
	return &states.Database{
		Size: size, Applied: db.applied, Loose: !atLeast(db.clusterVersion, 3, 5), AuthRevision: db.authRevision, History: history,
		// A cluster begins at revision 1, and an entry makes at most one more. A restore keeps them and counts entries anew.
		Restored: db.applied > 0 && history.Revision > db.applied+1,
		Tables: map[states.Part]func() states.Cursor{
			states.Leases:  file.Rows("lease", leaseRow),
			states.Users:   file.Rows("authUsers", repeatedField(3)),
			states.Roles:   file.Rows("authRoles", repeatedField(2)),
			states.Members: file.Rows("members", memberRow),
		},
	}
}

// atLeast compares a version such as "3.6.0".
func atLeast(version string, major, minor int) bool {
	var hasMajor, hasMinor int
	_, err := fmt.Sscanf(version, "%d.%d", &hasMajor, &hasMinor)
	return err == nil && (hasMajor > major || hasMajor == major && hasMinor >= minor)
}

// revisionSize is the length of a revision in the bucket "key": two numbers and a separator. A deletion has a byte more.
const revisionSize = 17

// decodeChange reads an mvccpb.KeyValue.
func decodeChange(revision, value []byte) states.Change {
	c := states.Change{Deleted: len(revision) > revisionSize}
	protobuf.Fields(value, func(number int, v uint64, b []byte) {
		switch number {
		case 1:
			c.Key = b
		case 5:
			c.Value = b
		case 6:
			c.Lease = v
		}
	})
	return c
}

// leaseRow keeps only the id. Each member raises a short time to live to its own minimum.
func leaseRow(id, _ []byte) (key, value []byte) { return hex.AppendEncode(nil, id), nil }

func leaseName(id uint64) []byte {
	return hex.AppendEncode(nil, binary.BigEndian.AppendUint64(nil, id))
}

// repeatedField keeps the roles of a user, or the permissions of a role. It leaves out passwords: before 3.5, each member
// hashes them with a salt of its own.
func repeatedField(field int) boltrows.Convert {
	return func(name, message []byte) (key, value []byte) {
		var all [][]byte
		protobuf.Fields(message, func(number int, _ uint64, b []byte) {
			if number == field {
				all = append(all, b)
			}
		})
		slices.SortFunc(all, bytes.Compare)
		return name, fmt.Appendf(nil, "%q", all)
	}
}

// memberRow keeps what Raft decides. A member publishes its name and its client URLs by itself.
func memberRow(id, description []byte) (key, value []byte) {
	var m member
	_ = json.Unmarshal(description, &m) // what cannot be read differs from what can
	return id, fmt.Appendf(nil, "%q %t", slices.Sorted(slices.Values(m.PeerURLs)), m.IsLearner)
}
