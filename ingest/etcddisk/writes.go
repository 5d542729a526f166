package etcddisk

import (
	"github.com/tracecheck/tracecheck/ingest/protobuf"
	"github.com/tracecheck/tracecheck/internal/states"
)

// The fields of InternalRaftRequest that change what is compared.
const (
	requestPut    = 4
	requestDelete = 5
	requestTxn    = 6
	requestGrant  = 8
	requestRevoke = 9
)

// requestVersion is the field that sets the version of the cluster, from 3.6 on.
const requestVersion = 1300

// clusterVersionOf returns the version that an entry sets, such as "3.7.0", or "".
func clusterVersionOf(e entry) string {
	var version []byte
	protobuf.Fields(e.data, func(number int, _ uint64, b []byte) {
		if number == requestVersion {
			version, _ = firstTwo(b)
		}
	})
	return string(version)
}

// authChanges are those that change users or roles, or turn authentication on or off.
var authChanges = map[int]bool{
	1000: true, 1011: true, 1100: true, 1101: true, 1103: true, 1104: true, 1105: true, 1200: true, 1201: true, 1203: true, 1204: true,
}

// maxNesting bounds transactions within transactions.
const maxNesting = 16

// writes is what an entry asks for.
type writes []states.Write

// writesOf reads an entry. Both branches of a transaction count.
func writesOf(e entry) (all writes) {
	if e.kind != 0 {
		return writes{{Part: states.Members}}
	}
	// A request of the v2 API begins with a number and its method. Its other fields mean other things.
	v2 := false
	whole := protobuf.Fields(e.data, func(number int, _ uint64, b []byte) {
		switch {
		case number == 2:
			v2 = true
		case v2:
		case number == requestPut:
			all.put(b)
		case number == requestDelete:
			all.delete(b)
		case number == requestTxn:
			all.txn(b, 0)
		case number == requestGrant:
			all = append(all, states.Write{Part: states.Leases, Row: states.Hash(leaseName(numberIn(b, 2))), Sum: states.Sum(nil)})
		case number == requestRevoke:
			id := numberIn(b, 1)
			all = append(all, states.Write{Part: states.Leases, Row: states.Hash(leaseName(id))}, states.Write{Part: states.Keys, Lease: id})
		case authChanges[number]:
			all = append(all, states.Write{Part: states.Permissions}, states.Write{Part: states.Users}, states.Write{Part: states.Roles})
		}
	})
	if !whole {
		return writes{{}}
	}
	return all
}

func (w *writes) put(request []byte) {
	key, value := firstTwo(request)
	*w = append(*w, states.Write{Part: states.Keys, Row: states.Hash(key), Sum: states.Sum(value)})
}

func (w *writes) delete(request []byte) {
	key, end := firstTwo(request)
	write := states.Write{Part: states.Keys}
	switch string(end) {
	case "":
		write.Row = states.Hash(key)
	case "\x00": // all keys from this one on
		write.Range = &[2]string{string(key), ""}
	default:
		write.Range = &[2]string{string(key), string(end)}
	}
	*w = append(*w, write)
}

// txn reads a TxnRequest, whose fields 2 and 3 are the operations of its two branches.
func (w *writes) txn(request []byte, depth int) {
	if depth == maxNesting {
		*w = append(*w, states.Write{Part: states.Keys})
		return
	}
	protobuf.Fields(request, func(branch int, _ uint64, operation []byte) {
		if branch != 2 && branch != 3 {
			return
		}
		protobuf.Fields(operation, func(kind int, _ uint64, b []byte) {
			switch kind {
			case 2:
				w.put(b)
			case 3:
				w.delete(b)
			case 4:
				w.txn(b, depth+1)
			}
		})
	})
}

// firstTwo returns the fields 1 and 2 of a message.
func firstTwo(message []byte) (first, second []byte) {
	protobuf.Fields(message, func(number int, _ uint64, b []byte) {
		switch number {
		case 1:
			first = b
		case 2:
			second = b
		}
	})
	return first, second
}

func numberIn(message []byte, field int) (n uint64) {
	protobuf.Fields(message, func(number int, v uint64, _ []byte) {
		if number == field {
			n = v
		}
	})
	return n
}
