package systems

import "github.com/tracecheck/tracecheck/spec"

// The rules for alarms: faults that an implementation reports itself. The other lines need not show the cause.
var (
	LogLost = &spec.Rule{
		ID: "A01", Name: "log-lost",
		Statement: "no member says that its log has lost entries",
		Doc: "Acknowledged entries count towards the majority. If a member loses them, the next election may lose committed entries. Most " +
			"implementations crash when they notice, and again after each restart.",
		Breaks:  "tocommit(8) is out of range [lastIndex(3)]. Was the raft log corrupted, truncated, or lost?",
		Allowed: "a follower that is behind, and asks for the entries that it lacks",
		Causes:  "a data directory that was deleted, restored from an old copy or shared by two members; a disk that loses what was written before a power cut; fsync switched off",
		Cite:    "Raft §5.2, persistent state",
	}
	TwoLeaders = &spec.Rule{
		ID: "A02", Name: "two-leaders",
		Statement: "no member says that a term has two leaders",
		Doc:       "Two leaders of a term overwrite each other's entries. A member that hears from both has to say so.",
		Breaks:    "leader saw append_entries_rpc for same term 4 this should not happen",
		Allowed:   "a leader that hears of a later term, and steps down",
		Causes:    "a member that forgot its vote with its data directory; two members with one id; two clusters that reach each other",
		Cite:      "Raft §5.2, Election Safety",
	}
	CommittedChanged = &spec.Rule{
		ID: "A03", Name: "committed-entry-changed",
		Statement: "no member reports an attempt to change a committed entry",
		Doc:       "A committed entry is final, and clients have been told so. A leader that wants to replace it lacks it, and should not have been elected.",
		Breaks:    "entry 12 conflict with committed entry [committed(14)]",
		Allowed:   "a leader that replaces entries which were never committed",
		Causes:    "members that lost their logs and elected one of themselves; a cluster that was restored from copies of different ages",
		Cite:      "Raft §5.4, Leader Completeness",
	}
	DataDiffer = &spec.Rule{
		ID: "A04", Name: "data-differ",
		Statement: "no member says that its data differ from those of the others",
		Doc:       "Implementations compare hashes of what their members have applied. If they differ, some member answers clients with wrong data, whatever the logs say.",
		Breaks:    "a1 found data inconsistency with peers",
		Allowed:   "a hash of an older revision, which is not compared",
		Causes:    "a bug of the state machine, a crash between the log and the data, a damaged disk",
		Cite:      "Raft §5.4.3, State Machine Safety",
	}
	LogDamaged = &spec.Rule{
		ID: "A05", Name: "log-damaged",
		Statement: "no member says that its log on the disk is damaged",
		Doc:       "Members repair torn writes after a crash without raising this alarm. It means damage that the member cannot repair itself.",
		Breaks:    "read wal error (walpb: crc mismatch) and cannot be repaired",
		Allowed:   "repaired WAL",
		Causes:    "a faulty disk, a copy of a running member's directory, a file that was deleted",
		Cite:      "Raft §5.2, persistent state",
	}
	ImpossibleState = &spec.Rule{
		ID: "A06", Name: "impossible-state",
		Statement: "no member reports an impossible consensus state",
		Doc:       "An assertion in the consensus code has failed. The quoted message says which one.",
		Breaks:    "panic: invalid transition [leader -> candidate]",
		Allowed:   "a failed assertion about memory, disks or peers",
		Causes:    "a bug of the implementation, or one of the other alarms before it",
		Cite:      "the implementation's source",
	}
)
