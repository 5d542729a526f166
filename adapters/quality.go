package adapters

import (
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// The rules about the trace itself. A finding under one of them is never a
// protocol violation.
var (
	LineTooLong = &spec.Rule{
		ID: "Q01", Name: "line-too-long",
		Statement: "a line is at most 16 MiB long",
		Doc:       "A longer line is skipped and counts as damaged. The check continues as if the line were missing.",
		Breaks:    "a line of 20 MiB",
		Allowed:   "a line of 15 MiB",
		Causes:    "a binary file, or a log without line ends",
		Faults:    "D12",
	}
	InvalidText = &spec.Rule{
		ID: "Q02", Name: "invalid-text",
		Statement: "a trace is UTF-8 text without control bytes",
		Doc:       "Bytes that are not UTF-8, or NULs, come from a torn write, a disk error or a binary file in the wrong place.",
		Breaks:    "a line with a NUL or with the byte FF",
		Allowed:   "a line in UTF-8, whatever its language",
		Causes:    "a torn write, a compressed or binary file among the logs",
		Faults:    "D12",
	}
	CutLine = &spec.Rule{
		ID: "Q03", Name: "cut-line",
		Statement: "every line is complete",
		Doc:       "A line that does not parse was cut by a crash, by rotation or by a copy in mid-write, or had another line written into it. What it said is unknown.",
		Breaks:    "{\"name\":\"BecomeLe",
		Allowed:   "an empty line",
		Causes:    "a crash or a copy in mid-write, rotation, two writers on one file",
		Faults:    "D5 D12",
	}
	DuplicateKey = &spec.Rule{
		ID: "Q04", Name: "duplicate-key",
		Statement: "a JSON object has each key once",
		Doc:       "Readers disagree on which of two values counts. The last one is taken, as encoding/json does.",
		Breaks:    "{\"term\":1,\"term\":2}",
		Allowed:   "{\"term\":1,\"state\":{\"term\":2}}",
		Causes:    "fields of a logger and of the event written into one object",
		Faults:    "D13",
	}
	InexactNumber = &spec.Rule{
		ID: "Q05", Name: "inexact-number",
		Statement: "a numeric id is an integer of at most 2^53 or a string",
		Doc:       "Tools that hold JSON numbers as doubles round integers above 2^53, so two servers may end up with one id. The digits are read exactly; whether the writer rounded them cannot be seen.",
		Breaks:    "{\"node\":9007199254740993}",
		Allowed:   "{\"node\":\"9007199254740993\"}",
		Causes:    "64-bit ids that went through a tool that stores numbers as doubles",
		Faults:    "D14",
	}
	UnknownKey = &spec.Rule{
		ID: "Q09", Name: "unknown-key", Spoils: true,
		Statement: "every key in a line is defined by its format",
		Doc: "A misspelt key would silently weaken the check. A trace that has one never conforms. In the native format, a key of your own " +
			"begins with an underscore.",
		Breaks:  "{\"comit\":3}",
		Allowed: "{\"commit\":3}",
		Causes:  "a misspelt key, a trace of a later version of the format",
	}
	UnknownValue = &spec.Rule{
		ID: "Q19", Name: "unknown-value", Spoils: true,
		Statement: "every action and value is valid in its format",
		Doc: "A line with an unknown action or a value of the wrong type cannot be replayed. The server's state is unknown until a later " +
			"line shows it, and the trace never conforms.",
		Breaks:  "{\"action\":\"BecomLeader\"}",
		Allowed: "{\"action\":\"BecomeLeader\"}",
		Causes:  "a misspelt action, a number in quotes, -1 for a missing value",
	}
	ClockAgainstCausality = &spec.Rule{
		ID: "Q15", Name: "clock-against-causality",
		Statement: "by the clocks of the servers, no message is received before it was sent",
		Doc: "The files of a cluster are merged by causality, not by time. If a receipt has an earlier time stamp than its send, the clocks " +
			"differ by at least that much. Clock skew is no violation, but it can mislead you when you compare the files. " +
			"If the events that the logs share show the offset, the times are corrected. " +
			"The logs of KRaft are merged by time alone, so there an unknown offset may hide a fault. " +
			"Differences below 5 ms, or below the resolution of the stamps, are ignored.",
		Breaks:  "1 sends at 10:00:05; 2 receives it at 10:00:01",
		Allowed: "1 sends at 10:00:01; 2 receives it at 10:00:05",
		Causes:  "a server without NTP, a clock that was changed, local time stamps without a zone (read as UTC)",
		Faults:  "D6",
	}
	LogsCompared = &spec.Rule{
		ID: "Q21", Name: "logs-are-compared", Spoils: true,
		Statement: "the logs of servers that name each other are checked together, and in their true order",
		Doc: "Some faults show only in several logs together. If the log of a server is among the input and was kept apart, because two " +
			"files claim the same server or seem to be from different clusters, the others do not conform. Neither do logs that only their " +
			"times put in order, if the clocks disagree by an unknown amount. Nor does a cluster that begins empty in the place of another. " +
			"--cluster NAME=PATH says which files are one cluster, and " +
			"--separate that each is a trace of its own.",
		Breaks:  "n1.log names n2; n2.log and n2.json are both from n2 at the same time, and have different lines",
		Allowed: "n1.log names n2, whose log is not given. Or: n2.log and a copy of it",
		Causes:  "one server's log in two formats, the logs of two clusters in one directory, a clock without NTP",
		Cite:    "tracecheck help clusters",
	}
	RecordsMissing = &spec.Rule{
		ID: "Q16", Name: "records-missing",
		Statement: "no records of a topic, and no lines of a log, are known to be missing",
		Doc: "After a gap, the state of every server is unknown. A log may say itself that lines are left out, as journald does when it " +
			"limits their rate, or a marker such as [...] does. A followed log can lose lines if it is copied and truncated, if it rotates " +
			"several times between reads, or if the new file is unreadable. Gaps from transaction markers or compaction are labelled as " +
			"such if the broker identifies them.",
		Breaks:  "offset 17 is followed by offset 40",
		Allowed: "offset 17 is followed by offset 19, and 18 is the marker of a transaction",
		Causes:  "retention that removed segments while they were read, a compacted topic, an offset that was reset; logrotate with copytruncate, or with create and a mode that keeps tracecheck out",
		Faults:  "D1",
	}
)

// QualityRules are the rules about the trace itself, in order.
var QualityRules = []*spec.Rule{
	LineTooLong, InvalidText, CutLine, DuplicateKey, InexactNumber, quality.RepeatedLine, UnknownKey, UnknownValue, quality.UnknownServer, ClockAgainstCausality,
	RecordsMissing, LogsCompared,
}
