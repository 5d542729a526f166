package adapters

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
)

// alarm is a message in which an implementation reports that its log or its consensus is broken. Elections, timeouts,
// full disks and network errors are not alarms.
type alarm struct {
	rule    *spec.Rule
	key     string                  // literal text in the message; saves the regular expression on most lines
	pattern lazy.Regexp             // matches the whole message
	means   func(m []string) string // explains the message, given the submatches
	adapter string                  // the adapter for this implementation's logs; empty if that is ambiguous
}

func newAlarm(rule *spec.Rule, adapter, key, sentence string, means func(m []string) string) alarm {
	return alarm{rule, key, lazy.MustCompile(sentence), means, adapter}
}

// always is an explanation without numbers.
func always(text string) func([]string) string { return func([]string) string { return text } }

// alarms is one list for all implementations, because Raft libraries are embedded in many programs and any log may
// contain their alarms.
var alarms = []alarm{
	// etcd's raft, and raft-rs, which follows it. A leader sends as commit index at most what
	// the member has acknowledged.
	newAlarm(LogLost, "etcd-server", "out of range", `tocommit\((\d+)\) is out of range \[lastIndex\((\d+)\)\](?:\. Was the raft log corrupted, truncated, or lost\?)?`, heldLess),
	newAlarm(LogLost, "tikv", "out of range", `to_commit (\d+) is out of range \[last_index (\d+)\]`, heldLess),
	newAlarm(LogLost, "etcd-server", "out of range", `state\.commit (\d+) is out of range \[\d+, (\d+)\]`, committedLess),
	newAlarm(LogLost, "tikv", "out of range", `hs\.commit (\d+) is out of range \[\d+, (\d+)\]`, committedLess),
	newAlarm(LogLost, "etcd-server", "out of range", `applied\((\d+)\) is out of range \[prevApplied\(\d+\), committed\((\d+)\)\]`, appliedLess),
	newAlarm(LogLost, "tikv", "out of range", `applied\((\d+)\) is out of range \[prev_applied\(\d+\), committed\((\d+)\)\]`, appliedLess),
	newAlarm(CommittedChanged, "etcd-server", "out of range", `after\((\d+)\) is out of range \[committed\((\d+)\)\]`, replaced),
	newAlarm(CommittedChanged, "etcd-server", "with committed entry", `entry (\d+) conflict with committed entry \[committed\((\d+)\)\]`, replaced),
	newAlarm(CommittedChanged, "tikv", "with committed entry", `entry (\d+) conflict with committed entry (\d+)`, replaced),
	newAlarm(ImpossibleState, "etcd-server", "invalid transition [", `invalid transition \[(leader|follower) -> ((?:pre-)?candidate|leader)\]`, func(m []string) string {
		return fmt.Sprintf("this member was about to change from %s to %s, which Raft does not allow", m[1], m[2])
	}),
	newAlarm(ImpossibleState, "etcd-server", "removed all voters", `panic: removed all voters`, always("a change of members would leave the cluster without a voter")),
	newAlarm(ImpossibleState, "etcd-server", "restore snapshot as leader", `attempted to restore snapshot as leader`, always("this member leads, and was sent a snapshot of its term")),
	newAlarm(LogLost, "etcd-server", "is unavailable from storage", `entries\[\d+:\d+\) is unavailable from storage`, always("entries are missing from the log of this member")),
	// hashicorp/raft
	newAlarm(LogLost, "hashicorp", "panic: log not found", `panic: log not found`, always("an entry is missing from the log of this server")),
	newAlarm(ImpossibleState, "etcd-server", "need non-empty snapshot", `panic: need non-empty snapshot`, always("this leader must send a snapshot, and has none")),
	// etcd
	newAlarm(DataDiffer, "etcd-server", "found data inconsistency", `\w+ found data inconsistency with peers`, always("the data of this member differ from those of the others")),
	newAlarm(DataDiffer, "etcd-server", "alarm CORRUPT", `alarm CORRUPT raised by peer \w+`, always("the data of the members differ")),
	newAlarm(DataDiffer, "etcd-server", `"CORRUPT"`, `"msg":"alarm raised".*?"alarm":"CORRUPT"[^}]*`, always("the data of the members differ")),
	newAlarm(LogDamaged, "etcd-server", "cannot be repaired", `read wal error \(.*\) and cannot be repaired|failed to read WAL, cannot be repaired[^}]*`, always("the log of this member cannot be read from its disk")),
	newAlarm(LogDamaged, "etcd-server", "failed to find database snapshot", `failed to find database snapshot file(?: \([^)]*\))?`, always("a snapshot that the log of this member builds on is missing on its disk")),
	// TiKV
	newAlarm(LogLost, "tikv", "unexpected raft log index", `unexpected raft log index: last_index (\d+) < applied_index (\d+)`, func(m []string) string {
		return appliedLess([]string{m[0], m[2], m[1]})
	}),
	newAlarm(LogLost, "tikv", "may lose data", `entry at (?:apply index )?(\d+) doesn't exist, may lose data`, func(m []string) string {
		return "this replica has lost entry " + commas(m[1]) + " of its log"
	}),
	newAlarm(DataDiffer, "tikv", "not correct, want", `\[region (\d+)\] hash (?:at \d+ )?not correct, want .*`, always("the data of this replica differ from those of the others")),
	// CockroachDB
	newAlarm(DataDiffer, "cockroachdb", "a replica inconsistency", `[Tt]his node is terminating because a replica inconsistency was detected between .*`, always("the data of this replica differ from those of the others")),
	// dragonboat
	newAlarm(LogLost, "dragonboat", "invalid commitTo", `invalid commitTo index (\d+), lastIndex\(\) (\d+)`, heldLess),
	newAlarm(CommittedChanged, "dragonboat", "with committed entry", `entry (\d+) conflicts with committed entry, committed (\d+)`, replaced),
	newAlarm(CommittedChanged, "dragonboat", "committed entries being", `committed entries being changed, committed (\d+), first idx (\d+)`, func(m []string) string {
		return replaced([]string{m[0], m[2], m[1]})
	}),
	newAlarm(LogLost, "dragonboat", "committed value moving", `committed value moving backwards.*`, always("the commit index of this replica would go back")),
	newAlarm(ImpossibleState, "dragonboat", "transitioning to ", `transitioning to (?:candidate state from leader|leader state from follower)`, always("this replica was about to change its role in a way that Raft does not allow")),
	// NATS JetStream
	newAlarm(TwoLeaders, "nats-jetstream", "using the same term", `Two leaders using the same term`, always("two servers lead in the same term")),
	newAlarm(LogDamaged, "nats-jetstream", "Corrupt WAL", `Corrupt WAL, will truncate`, always("the log of this server is damaged on its disk, and it drops what follows")),
	// NuRaft and ClickHouse Keeper
	newAlarm(TwoLeaders, "nuraft", "with same term, there must", `from another leader ?\((\d+)\) with same term, there must be a bug`, func(m []string) string {
		return "server " + m[1] + " leads in the same term as this one"
	}),
	newAlarm(LogDamaged, "nuraft", "must be log corruption", `empty log at idx (\d+), must be log corruption`, func(m []string) string {
		return "entry " + commas(m[1]) + " of this server's log cannot be read from its disk"
	}),
	newAlarm(CommittedChanged, "nuraft", "rolled back already", "Refused an `append_entries` request from server (\\d+) \\(term (\\d+)\\) which would have rolled back already committed logs(?:: it wanted to overwrite starting at log index \\d+)?", func(m []string) string {
		return "server " + m[1] + ", which leads term " + m[2] + ", wants to replace entries that are committed here"
	}),
	newAlarm(LogLost, "nuraft", "Some records were lost", `Some records were lost, last committed log index (\d+), smallest available log index on disk (\d+)\. Manual intervention`, func(m []string) string {
		return "the log of this server begins with entry " + commas(m[2]) + ", and its snapshot ends at " + commas(m[1]) + ": the entries in between are lost"
	}),
	newAlarm(LogDamaged, "nuraft", "broken changelog entry", `Removing changelog \S+,? because it'?s? goes after broken changelog entry`, always("the log of this server is damaged on its disk, and it drops what follows")),
	// dqlite, as in MicroK8s and LXD
	newAlarm(LogDamaged, "dqlite", "raft_start(): io:", `raft_start\(\): io: .*(?:checksum|corrupt|invalid|unexpected|past last snapshot|past first log index)[^"\\]*`, always("the log of this server cannot be read from its disk")),
	// RabbitMQ
	newAlarm(TwoLeaders, "rabbitmq-ra", "this should not happen", `saw append_entries_rpc for same term (\d+) this should not happen`, func(m []string) string {
		return "this member leads term " + m[1] + ", and so does another one"
	}),
	// RedisRaft
	newAlarm(CommittedChanged, "redisraft", "with committed entry", `AE (?:prev|entry) conflicts with committed entry.*`, always("the leader wants to replace an entry that is committed here")),
	newAlarm(ImpossibleState, "redisraft", "Assertion `", "raft_(?:server|log|node)\\w*\\.c:\\d+: \\w+: Assertion `.*' failed", always("this node's Raft is in an impossible state")),
	// SOFAJRaft, and braft, which it follows
	newAlarm(TwoLeaders, "sofajraft", "declares that it is the leader", `Another peer[ =](\S+) declares that it is the leader at term[ =](\d+) which (?:was|is) occupied by leader[ =]?(\S*[^\s.])?`, func(m []string) string {
		return strings.TrimSpace(m[1] + " leads term " + m[2] + ", and so does " + m[3])
	}),
	// Zeebe
	newAlarm(CommittedChanged, "zeebe", "lower than the commit index", `Expected to delete index after (\d+), but it is lower than the commit index (\d+).*`, replaced),
	newAlarm(DataDiffer, "zeebe", "Expected to find the same entry", `Expected to find the same entry at a committed index on all nodes.*`, always("the members hold different entries at a committed index")),
	newAlarm(LogDamaged, "zeebe", "Log segment may be corrupted", `Record doesn't match checksum\. Log segment may be corrupted`, always("the log of this server is damaged on its disk")),
	// MongoDB
	newAlarm(CommittedChanged, "mongodb", `"msgid":5007100`, `"msgid":5007100`, always("this member would have to roll back entries that are committed")),
	// Redpanda
	newAlarm(ImpossibleState, "redpanda", "Assert failure", `Assert failure: \S*raft/.*`, always("this node's Raft is in an impossible state")),
	// openraft
	newAlarm(LogLost, "openraft", "log reversion is not allowed", `follower log reversion is not allowed.*`, always("a follower has lost entries that it had acknowledged")),
	// ScyllaDB
	newAlarm(TwoLeaders, "scylladb", "from an unexpected leader", `Got append request/install snapshot/read_quorum from an unexpected leader.*`, always("this server heard from two leaders in one term")),
	// Apache Kafka
	newAlarm(TwoLeaders, "kraft", "inconsistent with current leader", `Received request or response with leader .* which is inconsistent with current leader.*`, always("this node heard of two leaders in one epoch")),
	newAlarm(CommittedChanged, "kraft", "below the current high watermark", `[^:]*\b(\d+), which is below the current high watermark (\d+)?.*`, func(m []string) string {
		return "the leader wants this node to drop its log from offset " + commas(m[1]) + " on, which is committed"
	}),
	newAlarm(CommittedChanged, "kraft", "The leader sent a snapshot id", `The leader sent a snapshot id with a valid .*`, always("the leader names a snapshot that it cannot have")),
	// bbolt, in which hashicorp/raft keeps its log, and etcd its data
	newAlarm(LogDamaged, "", "all reachable pages", `freepages: failed to get all reachable pages.*`, always("the database file of this member is damaged")),
	newAlarm(LogDamaged, "", "invalid freelist page", `invalid freelist page: \d+.*`, always("the database file of this member is damaged")),
}

// These explain an alarm whose two numbers are the expected and the actual end of the log.
func heldLess(m []string) string {
	return "this member has lost " + entries(m[1], m[2]) + " that it had acknowledged"
}

func committedLess(m []string) string {
	return "this member has lost " + entries(m[1], m[2]) + " that it knows to be committed"
}

func appliedLess(m []string) string {
	return "this member has lost " + entries(m[1], m[2]) + " that it has applied"
}

func replaced(m []string) string {
	return "the log would change at entry " + commas(m[1]) + ", and all entries up to " + commas(m[2]) + " are committed"
}

// entries describes the entries between the actual and the expected end of a log: "entry 8", "5 entries".
func entries(should, has string) string {
	a, _ := strconv.ParseUint(should, 10, 64)
	b, _ := strconv.ParseUint(has, 10, 64)
	switch {
	case a <= b:
		return "entries"
	case a == b+1:
		return "entry " + commas(should)
	}
	return commas(strconv.FormatUint(a-b, 10)) + " entries"
}

// commas writes a number in groups of three digits.
func commas(digits string) string {
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

// alarmKeys finds lines that may hold an alarm.
var alarmKeys = keywordsOf(alarms, func(a alarm) string { return a.key })

// environmental matches failures that come from the environment and say nothing about the log.
var environmental = lazy.MustCompile(`(?i)no space left|out of memory|bad_alloc|too many open files|permission denied`)

const (
	replaceMember = "a restart will not recover the lost data. If the other members still have a majority, remove this one and add it again as a " +
		"new member with an empty data folder"
	saveFolders = "copy the data folders of all members before any of them is restarted, wiped or restored"
)

// helps says what to do about each kind of alarm.
var helps = map[*spec.Rule]string{
	LogLost: replaceMember, LogDamaged: replaceMember, TwoLeaders: saveFolders, CommittedChanged: saveFolders,
	DataDiffer: "find out which members agree, and take the one that differs out of service; " + saveFolders,
}

// WhyAlarm is why a line with an alarm is not replayed.
const WhyAlarm = "an alarm of the implementation"

// Alarm is a fault that an implementation reports in a line.
type Alarm struct {
	Rule     *spec.Rule
	Means    string // the sentence with its numbers explained
	Help     string // the usual next step
	From, To int    // the byte range of the message in the line
	Adapter  string // reads the logs of the implementation; empty if that is not certain
}

// FindAlarm looks for an alarm in a line.
func FindAlarm(line []byte) (found Alarm, ok bool) {
	for i := alarmKeys().First(line); i < len(alarms); i++ {
		a := &alarms[i]
		if !bytes.Contains(line, []byte(a.key)) {
			continue
		}
		at := a.pattern().FindSubmatchIndex(line)
		if at == nil || environmental().Match(line) {
			continue
		}
		m := make([]string, len(at)/2)
		for k := range m {
			if at[2*k] >= 0 {
				m[k] = string(line[at[2*k]:at[2*k+1]])
			}
		}
		return Alarm{a.rule, a.means(m) + groupOf(line, a), helps[a.rule], at[0], at[1], a.adapter}, true
	}
	return found, false
}

// groupPatterns find the Raft group in an alarm of a system that has many. The operator needs it for the repair.
var groupPatterns = []struct {
	adapter, noun string // an alarm of etcd's raft may come from any system that is built on it
	pattern       lazy.Regexp
}{
	{"tikv", "region", lazy.MustCompile(`(?:region_id[:=] ?|\[region )(\d+)`)},
	{"", "range", lazy.MustCompile(`\[(?:T\d+,|V\w+,)*n\d+,(?:[\w-]+,)*r(\d+)/`)},
	{"dragonboat", "shard", lazy.MustCompile(`\[0*(\d+):\d{5}\]`)},
	{"nats-jetstream", "group", lazy.MustCompile(`RAFT \[\w+ - ([^\]\s]+)`)},
}

// groupOf names the group of an alarm, such as " (region 7304)". It is empty if the line names none.
func groupOf(line []byte, a *alarm) string {
	for _, g := range groupPatterns {
		if g.adapter != "" && g.adapter != a.adapter {
			continue
		}
		if m := g.pattern().FindSubmatch(line); m != nil {
			return " (" + g.noun + " " + string(m[1]) + ")"
		}
	}
	return ""
}

// Alarms returns the regular expressions of the alarms that belong to an adapter.
func Alarms(adapter string) (sentences []string) {
	for _, a := range alarms {
		if a.adapter == adapter {
			sentences = append(sentences, a.pattern().String())
		}
	}
	return sentences
}
