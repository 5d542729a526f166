// Package quality has the rules about the trace itself: is a line missing, late or repeated, and do all lines come
// from one cluster? Their findings are never protocol violations. The adapters report lines that are broken as text.
// Users are not meant to call it.
package quality

import "github.com/tracecheck/tracecheck/spec"

var (
	// RepeatedLine is detected by the line reader. If the repeat could be a real step, the action gets [spec.SameLine].
	RepeatedLine = &spec.Rule{
		ID: "Q06", Name: "repeated-line",
		Statement: "no line appears twice in a row",
		Doc: "If a line is identical to the previous one, including its time stamp or sequence number, the log collector wrote it twice. " +
			"The copy is skipped. Without a time stamp or number, the step may really have happened twice. Then the line is replayed, and " +
			"any finding on it is inconclusive.",
		Breaks:  "the same line, with its time stamp, twice in a row",
		Allowed: "two lines that differ in the time stamp only",
		Causes:  "a collector that sends again after an error",
		Cite:    "tracecheck help trace-format, seq",
		Faults:  "D2",
	}
	MessageSent = &spec.Rule{
		ID: "Q08", Name: "message-was-sent",
		Statement: "every message that is received was sent",
		Doc: "If a message arrives that was never sent, lines are missing, so later findings are less certain. This is never a violation. " +
			"Messages may be lost, late or repeated.",
		Breaks:  "2 receives a heartbeat from 1; no line shows 1 sending one",
		Allowed: "1 sends a heartbeat; 2 receives it twice, or never",
		Causes:  "log files that are missing, rotated away or cut, clocks so far apart that the files are merged in the wrong order, sends that are logged at another level",
		Cite:    "raft.tla Receive: m ∈ DOMAIN messages",
		Needs:   spec.ShowsSends | spec.ShowsReceives,
		Faults:  "D1 D6",
	}
	LinesInSequence = &spec.Rule{
		ID: "Q12", Name: "lines-in-sequence",
		Statement: "the line numbers of a server are consecutive",
		Doc: "If each server numbers its lines, a missing, repeated or late line cannot be mistaken for a fault. After missing lines, the " +
			"server's state is unknown. A repeated or late line is skipped.",
		Breaks:  "line 7 of server 2, then its line 9",
		Allowed: "line 7 of server 2, line 4 of server 3, line 8 of server 2; a restart that counts from 1 again",
		Causes:  "a log collector that drops lines under load, a file that was rotated away, two copies of one file",
		Cite:    "tracecheck help trace-format, seq",
		Faults:  "D1 D2 D6 D10",
	}
	TimeAdvances = &spec.Rule{
		ID: "Q07", Name: "time-goes-on",
		Statement: "the time stamps of a server's lines never go back",
		Doc: "If a server's time stamps go back, a line is late or repeated, or the clock was set back. These cases look alike, so such " +
			"lines are skipped until the clock catches up, or until several in a row show that one earlier stamp was wrong. Times of " +
			"different servers are not compared.",
		Breaks:  "server 2 logs at 10:00:07, then at 10:00:05",
		Allowed: "server 2 logs at 10:00:07, server 3 at 10:00:05, and server 2 again at 10:00:07",
		Causes:  "a log shown newest first, files joined in the wrong order, a collector that sends again, a clock that was set back",
		Faults:  "D2 D10",
	}
	OneServerPerName = &spec.Rule{
		ID: "Q17", Name: "one-server-per-name", Spoils: true,
		Statement: "each name belongs to one server",
		Doc: "Two servers with one name, or two clusters in one file, contradict each other like a faulty server. The difference is that " +
			"each continues from its own state: the term, log and commit index jump away together and later return unchanged. Three such " +
			"returns prove a mix-up. So does any of these: a configuration names a server twice; a server sends or receives another " +
			"server's message; times or line numbers go back and forth three times; nearly all messages appear twice; a server changes its " +
			"name without a restart; several servers start with a log or term that they cannot have. If the lines do not name their " +
			"cluster and a majority restarts without its logs, all nearby findings are in doubt. After a mix-up, every finding in the " +
			"group is inconclusive, including earlier ones.",
		Breaks:  "2 shows term 4, log 3, commit 3; then term 2, log 12, commit 10; then the first again, and so on",
		Allowed: "2 shows term 5, then term 3, then term 5, with one and the same log; that is a fault of 2 (I06)",
		Causes:  "parallel tests that write into one file, two processes with one name or one node id, logs of two clusters in one topic",
		Cite:    "tracecheck help trace-format, server and group",
		Faults:  "D7 D8",
	}
	OldestLineFirst = &spec.Rule{
		ID: "Q18", Name: "oldest-line-first", Spoils: true,
		Statement: "lines appear in the order in which they were written, oldest first",
		Doc: "If the time stamps show that the newest line comes first, the file is read backwards. Without time stamps, reverse order is " +
			"detected when terms and commit indexes fall at least four times and hardly ever rise. Concatenated files are detected when a " +
			"server's first line is older than messages that others have already received from it. In both cases every finding in the " +
			"group is inconclusive, including earlier ones. If the time stamps of an ordinary log go back or were removed, only findings " +
			"that hold in any order are violations, such as two leaders in one term.",
		Breaks:  "2 shows commit index 9, then 8, 7, 6, 5 and 4",
		Allowed: "2 shows commit index 9, then 4, and continues from there; that is a fault of 2 (C06)",
		Causes:  "a log exported newest first, cat n1.log n2.log n3.log, the pieces of a rotated log in the wrong order, one log twice, sort",
		Cite:    "tracecheck help trace-format, order",
		Faults:  "D10",
	}
	UnknownServer = &spec.Rule{
		ID: "Q20", Name: "unknown-server", Spoils: true,
		Statement: "every name refers to a known server",
		Doc: "A server is known if it has lines or appears in a configuration. A vote for any other name is a mistake in the trace; 0, -1 " +
			"and none are then read as no vote. An unknown peer is also a mistake if a configured server never appears as a peer. If " +
			"servers have two names, no fault can be proved.",
		Breaks:  "the voters are 1, 2 and 3; 2 shows votedFor 0",
		Allowed: "the voters are 1, 2 and 3; 2 shows votedFor null. Or: 4 joins, and 2 votes for it",
		Causes:  "no vote written as 0, peers that are counted from 0 and servers from 1, an address in one place and an id in the other",
		Cite:    "tracecheck help trace-format, votedFor",
	}
	ChangeHasLine = &spec.Rule{
		ID: "Q14", Name: "change-has-its-line",
		Statement: "if a log has a line for every change of a value, the value changes only on such a line",
		Doc: "The code that changes a role or a term also logs the change. If another line shows a new value first, lines are missing, and " +
			"the server's steps in between are unknown.",
		Breaks:  "a follower of term 2 sends a heartbeat as leader of term 3; no line shows it becoming candidate or leader",
		Allowed: "it becomes candidate of term 3, becomes leader, and sends a heartbeat",
		Causes:  "a log file that was rotated away, a collector that drops lines under load",
		Cite:    "tracecheck help trace-format, rolesAnnounced",
		Faults:  "D1 D6",
	}
)

// Rules are the rules of this package, in the order of their ids, except [RepeatedLine] and [UnknownServer].
var Rules = []*spec.Rule{
	TimeAdvances, MessageSent, LinesInSequence, ChangeHasLine, OneServerPerName, OldestLineFirst,
}
