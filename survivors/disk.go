// Package survivors compares the disks of a stopped cluster: who holds which entries, what was committed,
// and which disk to recover from. Users are not meant to call it.
//
// It knows nothing of files. [Compare] takes one [Disk] for each member or backup, and returns a [Result]. It first
// groups them by their history, and compares their databases.
//
// The argument is Raft's own. A committed entry is on the disks of a majority. Any two majorities share a
// member, so the disks of any majority have every committed entry. The most up-to-date log among them
// holds all of those, because it would win the next election. Fewer disks give no such guarantee.
//
// The argument fails if a disk is an old copy, or was made a new cluster by force. So Compare holds every election that
// the disks allow, and looks for a winner that Raft would rule out.
package survivors

import (
	"fmt"
	"sort"

	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/internal/states"
)

// An ID names an entry of the log: its index, and the term in which a leader wrote it.
type ID struct {
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
}

// after reports whether a log that ends at id is more up to date than one that ends at other: Raft's rule for votes.
func (id ID) after(other ID) bool {
	return id.Term > other.Term || id.Term == other.Term && id.Index > other.Index
}

// An Entry is an entry of a log, or several that were written as one.
type Entry struct {
	Index, Last uint64 // its first and its last index; the same, except for Kafka's batches
	Term        uint64
	Sum         uint32 // a checksum of what it holds
	Kind        Kind
}

// A Kind says what an entry is for. The zero Kind is unknown.
type Kind uint8

// The kinds of entries.
const (
	Command Kind = iota + 1
	Empty
	Membership
	Barrier
)

func (k Kind) String() string {
	return [...]string{"an entry", "a client's command", "the empty entry of a new leader", "a change of members", "a leader's barrier"}[k]
}

// A Config lists the voters from an index on.
type Config struct {
	Index    uint64
	Voters   []string
	Outgoing []string // while the voters are being replaced, the old ones, whose majority is needed too
	Learners []string // the members that get the log and do not vote

	// Directories has the id of each voter's disk, if the system tells the disks of one member apart.
	Directories map[string]string
}

// A Damage is the place where a disk becomes unreadable.
type Damage struct {
	Where string `json:"where"` // "0000000000000000-0000000000000000.wal at byte 4096"
	What  string `json:"what"`
}

// A Disk is what one member of a cluster has on its disk.
type Disk struct {
	Path    string
	Name    string // as the report calls it
	Member  string // its id, as in the lists of voters; empty if unknown
	Cluster string // the id of its cluster; empty if unknown
	System  *System

	Archive string // the archive that it lies in, with which Path and DataPath then begin; usually empty

	// Arguments name this disk on the command line of tracecheck survivors. If they are nil, Path does.
	Arguments []string

	Directory string // the id of the disk itself, see [Config]; empty if it has none
	LostID    string // the file with its member's id, if that is missing and the server would make up a new id; else empty

	ForcingFile string // a file that makes a new cluster by force when the server starts, if one is there; else empty

	Log       []Entry           // in order and without gaps; it ends where the disk cannot be read any further
	Snapshot  ID                // the newest snapshot, zero without one; everything up to it is committed
	Term      uint64            // the latest term that the member took part in
	Vote      string            // for whom it voted in that term; empty for nobody
	Leader    string            // whom it followed in that term; empty if unknown
	Commit    uint64            // the highest index that this disk shows to be committed
	Applied   uint64            // up to where its database or backup has applied the log; 0 if unknown or damaged
	Configs   []Config          // by index
	Names     map[string]string // the known names of members, by id
	Addresses map[string]string // and their known addresses

	Data     *states.Database // its database, if it has a sound one that can be compared; else nil
	DataPath string           // the file of that
	Restored bool             // its cluster was made from a backup
	Origin   uint32           // a checksum of something that is written once, when a cluster is set up; 0 if there is none
	Salvage  *Salvage         // how it can become a new cluster although it is unfit; nil if it cannot
	Mend     string           // a step that makes it sound again, with the words of [System]; usually empty
	Backup   bool             // it is a file with a state and no log, and belongs to no member

	// Topics has the names of the topics that Kafka's metadata has at the end of this log, by id. It is nil for other systems.
	Topics map[string]string

	// Listed has the members that its database lists, or is nil. UsesListed says that the server goes by them.
	Listed     *Config
	UsesListed bool

	SnapshotTime int64 // when its snapshot was written, in ms since 1970 by its own clock; 0 if unknown

	// In ms since 1970, or 0 if unknown: the time in its last command, and when its files were last changed.
	WriteTime, FileTime int64

	LogElsewhere bool   // its log is not here, and the member may keep that in another folder
	Unread       string // what shows that its entries are in a store that was not read; usually empty

	Forced uint64 // the first entry that was written to make a new cluster by force; 0 if the log shows none
	Blank  bool   // it has only the entries that a member writes by itself when it starts with an empty folder

	CannotStart string // why the member cannot start from this disk, even if its log can be read; else empty
	MayStart    bool   // the whole log can be read in spite of the Damage, and the member may not notice it

	Torn   string   // where the last write is incomplete, as after a crash; else empty
	Damage []Damage // what else cannot be read
	Beyond ID       // the last readable entry after the damage
	Notes  []string // what was not read, and why

	// Dropped says in whole sentences what the records did that this disk has, and the most up-to-date one lacks. A replay finds them.
	Dropped []string

	// Findings are the conflicts that a replay of all disks has found with this one. They take the place of the others in the text.
	Findings []Conflict

	someVoter bool  // it has no member id, but the logs show that its member is one of the voters
	whole     *Disk // the disk of which this is what can be salvaged; usually nil

	//lint:ignore U1000 package hidden reaches it through its promoted method
	replacedLog
}

type replacedLog = hidden.ReplacedLog[Entry]

// A Salvage is a way to make a new cluster from the sound part of a disk.
type Salvage struct {
	Step     string // what to do first, with the words of [System]; may be empty
	DropsLog bool   // only its snapshot is kept; otherwise only its log is
	Commit   uint64 // the highest index that this part alone shows to be committed; 0 if it is that of the disk
}

// First is the index of the first entry in the log; 0 if there is none.
func (d *Disk) First() uint64 {
	if len(d.Log) == 0 {
		return 0
	}
	return d.Log[0].Index
}

// Last is the end of the log, or of the snapshot that has replaced it.
func (d *Disk) Last() ID {
	if n := len(d.Log); n > 0 && d.Log[n-1].Last >= d.Snapshot.Index {
		return ID{d.Log[n-1].Last, d.Log[n-1].Term}
	}
	return d.Snapshot
}

// entry finds the entry at an index. ok is false if the log does not reach that far, or no longer goes back so far.
func (d *Disk) entry(index uint64) (e Entry, ok bool) {
	i := sort.Search(len(d.Log), func(i int) bool { return d.Log[i].Last >= index })
	if i == len(d.Log) || d.Log[i].Index > index {
		return e, false
	}
	return d.Log[i], true
}

// term is the term of the entry at an index; 0 if the disk no longer has it.
func (d *Disk) term(index uint64) uint64 {
	if e, ok := d.entry(index); ok {
		return e.Term
	}
	if index == d.Snapshot.Index {
		return d.Snapshot.Term
	}
	return 0
}

// unfit says why a member must not be started from its disk: it would fail, or it has less than it once had. It is
// empty if nothing shows that.
func (d *Disk) unfit() string {
	last := d.Last()
	switch {
	case len(d.Damage) > 0:
		return "it is damaged"
	case d.Unread != "":
		return d.Unread
	case d.CannotStart != "":
		return d.CannotStart
	case last.Index == 0:
		return "it holds no entry"
	case last.Index < d.Commit:
		return fmt.Sprintf("it shows that %s %s was committed, and its log ends at %s", d.System.Entry, d.System.Number(d.Commit), d.System.Number(last.Index))
	}
	return ""
}

// hasCommitted reports whether d holds every entry that other shows to be committed.
func (d *Disk) hasCommitted(other *Disk) bool {
	return d.Last().Index >= other.Commit && common(d, other) >= min(other.Commit, other.Last().Index)
}

// common returns the highest index up to which two disks agree. Entries in a snapshot were committed, so they count as
// equal.
func common(a, b *Disk) uint64 {
	index := min(a.Last().Index, b.Last().Index)
	for index > 0 {
		x, y := a.term(index), b.term(index)
		if x == 0 || y == 0 || x == y {
			return index
		}
		index--
	}
	return 0
}
