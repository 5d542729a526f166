// Package loss describes data that a system lost without breaking a rule. A machine makes these values, and the
// replay and the reports read them, whatever the system is. Users are not meant to call it.
package loss

import (
	"slices"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// Loss is data that is gone although no rule was broken: the settings of the system allow it. It is a value, as a
// [spec.Breach] is.
type Loss struct {
	Of          string // what has lost it, such as a partition, "orders-3"
	Records     uint64 // at least so many
	First, Last uint64 // the offsets of the records
	Committed   uint64 // how many of them were committed for certain, so that everybody could take them for safe
	Doubtful    uint64 // how many more may have been

	// Unacknowledged: the records were never acknowledged, so nobody misses them.
	Unacknowledged bool

	Message string   // one sentence that stands alone, without position
	Ref     spec.Ref // the line that shows the moment, or else the line that shows the loss
	Time    string   // as that line prints it; empty if it has none

	// Why are the lines that prove the loss, the one at Ref among them.
	Why []spec.Evidence

	Allowed string // which setting allows it, or what else may have led to it
	Cause   string // the same in a few words: "an unclean election"

	Missed []Missed // the lost records that the histories of clients name, by offset
}

// Account says what happened to a system's data, as far as the input shows.
type Account struct {
	Scope     string // what was checked: "54 changes of leader in 18 partitions"
	Changes   int    // leader changes; without any, the lines cannot show a loss
	Disks     bool   // partitions on disks were checked
	Compared  int    // how many partitions have copies on several brokers
	Leaders   bool   // the lines show who leads partitions, so they would show a change
	Losses    []Loss
	Elections []Election // the unclean ones; first those of a leader with a new disk, then those with Holders
	Clients   *Clients   // nil without histories
	Unknown   []string   // open questions, and which files would answer them

	//lint:ignore U1000 package hidden reaches it through its promoted method
	keptLogs
}

type keptLogs = hidden.KeptLogs[Election]

// Election is an unclean election: a broker became leader of a partition although it was not in sync, or although it has
// crashed since. It proves no loss.
type Election struct {
	Of     string // the partition
	Epoch  uint64 // 0 if unknown
	Leader int

	// Holders are the brokers that were in sync before, and have not come back. When they do, they drop the records that the
	// leader lacks.
	Holders []int

	Message string   // whole sentences, without position
	Ref     spec.Ref // the first line that shows it
	Time    string   // as that line prints it; empty if it has none

	//lint:ignore U1000 package hidden reaches it through its promoted method
	newDiskMark
}

type newDiskMark = hidden.NewDiskMark

// Rescue says how to save the records that unclean elections have put at risk. It is empty if it is too late for all.
func Rescue(elections ...Election) string {
	var brokers []int
	for _, e := range elections {
		brokers = append(brokers, e.Holders...)
	}
	slices.Sort(brokers)
	var names []string
	for _, id := range slices.Compact(brokers) {
		names = append(names, "broker "+strconv.Itoa(id))
	}
	if names == nil {
		return ""
	}
	return "copy the data directory of " + strings.Join(names, " and of ") + " before it starts or reconnects: then it drops the records that the new leader lacks"
}

// Lost reports whether anybody misses anything.
func (a *Account) Lost() bool {
	return a != nil && slices.ContainsFunc(a.Losses, func(l Loss) bool { return !l.Unacknowledged })
}

// LostCommitted reports whether something is lost that was committed, or may have been.
func (a *Account) LostCommitted() bool {
	return a != nil && slices.ContainsFunc(a.Losses, func(l Loss) bool { return l.Committed+l.Doubtful > 0 })
}

// Clients is what the histories of producers and consumers add to the account.
type Clients struct {
	Count              int
	Acknowledged, Read uint64 // records; those of a transaction count as acknowledged only if it was committed

	// How many acknowledged records are on the disks, below the start of their log, or removed by the log cleaner.
	Stored, Deleted, Compacted uint64

	Missed  []Missed
	Notes   []string // what is allowed but worth knowing, such as duplicates
	Unknown []string
}

// Missed is a record that a client sent or read, and that is not at its offset any more.
type Missed struct {
	Partition string
	Offset    uint64
	Value     string     // empty if the history has no payloads
	Committed spec.Truth // Holds: it was read, or sent with acks=all. Fails: it was sent with acks=1
	Seen      spec.Evidence

	// Proof shows that it is gone. It is nil if the record is only missing from a disk that may be old.
	// Then it counts only if the brokers show a loss at that offset.
	Proof *spec.Evidence
}
