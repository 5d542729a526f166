package systems

import (
	"time"

	"github.com/tracecheck/tracecheck/spec"
)

// inQuotes matches the text of a quoted string, which may have escaped quotation marks.
const inQuotes = `(?:[^"\\]|\\.)*`

// supervised matches what may stand before the words of a supervisor: the time that its prefix had.
const supervised = `^(?:(?:\d{4}-\d\d-\d\d[T ]\S+|\w{3} +\d+ [\d:.]+) )?`

// Host is what is below any server: its runtime, its logger, the journal and the operating system.
var Host = &System{
	Library:  true,
	LogsJSON: true,

	Life: []Message{
		// A supervisor writes about many processes. Only a line that has lost its prefix is known to be about this one.
		{
			Text:    "exited with code ",
			Pattern: supervised + `exited with code (?P<status>0|143)\b`,
			Kind:    spec.Exits, Symptom: true,
			Means:    "status ${status}",
			Versions: unverified,
			Built:    `exited with code 0`,
		},
		{
			Text:     "exited with code ",
			Pattern:  supervised + `exited with code (?P<status>\d+)`,
			Kind:     spec.Exits,
			Means:    "status ${status}",
			Versions: unverified,
			Built:    `exited with code 137`,
		},
		{
			Text:    ".service: Main process exited",
			Pattern: supervised + `\S+\.service: Main process exited, code=\w+, status=(?P<status>(?:0|143|15)/[\w/]+)`,
			Kind:    spec.Exits, Symptom: true,
			Means:    "status ${status}",
			Versions: unverified,
			Built:    `Mar 02 10:00:40 etcd.service: Main process exited, code=killed, status=15/TERM`,
		},
		{
			Text:     ".service: Main process exited",
			Pattern:  supervised + `\S+\.service: Main process exited, code=\w+, status=(?P<status>\S+)`,
			Kind:     spec.Exits,
			Means:    "status ${status}",
			Versions: unverified,
			Built:    `Mar 02 10:00:40 etcd.service: Main process exited, code=killed, status=9/KILL`,
		},
		{
			Text:     " messages from ",
			Pattern:  `Suppressed (?P<count>\d+) messages from `,
			Kind:     spec.LinesDropped,
			Versions: anyVersion,
			Built:    `Mar 02 10:00:40 h1 systemd-journald[40]: Suppressed 51 messages from etcd.service`,
		},
		{
			Text:     " due to rate-limiting",
			Pattern:  `(?:lost|drop) (?:\d+ )?messages|messages lost`,
			Kind:     spec.LinesDropped,
			Versions: unverified,
			Built:    `Mar 02 10:00:40 h1 rsyslogd[40]: imjournal: 51 messages lost due to rate-limiting`,
		},
		{
			Text:     " lines truncated",
			Or:       []string{" lines omitted", " lines skipped"},
			Pattern:  `(?P<count>\d+) lines \w+`,
			Kind:     spec.LinesDropped,
			Versions: unverified,
			Built:    `2026-03-02T10:00:40.0000000Z ... [51 lines truncated] ...`,
		},
	},

	Deaths: []Message{
		{
			Text:     `"level":"fatal"`,
			Or:       []string{`"level":"panic"`},
			Pattern:  `"msg":"(?P<error>` + inQuotes + `)"(?:.*?"error":"(?P<detail>` + inQuotes + `)")?`,
			Kind:     spec.Dies,
			Means:    "${error}: ${detail}",
			Versions: anyVersion,
			Recorded: `{"level":"fatal","ts":"2026-12-26T12:48:05.449451Z","caller":"etcdserver/raft.go:255","msg":"failed to save Raft hard state and entries","error":"input/output error","stacktrace":"go.etcd.io/etcd/server/v3/etcdserver.(*raftNode).start.func1\n\tgo.etcd.io/etcd/server/v3@v3.6.15/etcdserver/raft.go:255"}`,
		},
		{
			Text:     "\tfatal\t",
			Or:       []string{"\tpanic\t"},
			Pattern:  `\t(?:fatal|panic)\t(?:\S+\t)+(?P<error>[^\t]+)(?:\t.*?"error": "(?P<detail>` + inQuotes + `)")?`,
			Kind:     spec.Dies,
			Means:    "${error}: ${detail}",
			Versions: anyVersion,
			Built:    "2026-03-02T10:00:00.000100Z\tfatal\tetcdmain/etcd.go:204\tdiscovery failed\t{\"error\": \"listen tcp 10.0.0.1:2380: bind: address already in use\"}",
		},
		{
			Text:     "level=fatal",
			Pattern:  `level=fatal msg="(?P<error>` + inQuotes + `)"`,
			Kind:     spec.Dies,
			Means:    "${error}",
			Versions: anyVersion,
			Built:    `time="2026-03-02T10:00:00Z" level=fatal msg="leaderelection lost for k3s"`,
		},
		{
			Text:     "panic: ",
			Pattern:  `(?:^|\]: |\| |\dZ (?:stderr F )?)(?P<error>panic: .*)`,
			Kind:     spec.Dies,
			Means:    "${error}",
			Versions: anyVersion,
			Built:    `Aug 12 04:18:55 cp2 rke2[51]: panic: assignment to entry in nil map`,
		},
		{
			Text:     "fatal error: ",
			Pattern:  `(?:^|\]: |\| |\dZ (?:stderr F )?)(?P<error>fatal error: .*)`,
			Kind:     spec.Dies,
			Means:    "${error}",
			Versions: anyVersion,
			Built:    `fatal error: runtime: out of memory`,
		},
		// A program that rejects its command line ends before it has a log, so no start stands before these words.
		{
			Text:     "flag provided but not defined: ",
			Or:       []string{"flag needs an argument: ", "unknown flag: ", `" for flag -`},
			Pattern:  `(?:^|\]: |\| |\dZ (?:stderr F )?)(?:Error: )?(?P<error>(?:flag provided but not defined|flag needs an argument|unknown flag): -.*|invalid (?:boolean )?value ".*" for flag -.*)`,
			Kind:     spec.Trouble,
			Means:    `could not start: ${error}`,
			Next:     "compare its command line with the flags that this version takes",
			Versions: anyVersion,
			Recorded: `flag provided but not defined: -quota-backend-byte`,
		},
		// Java puts the error on the lines below its message.
		{
			Text:    "Exception: ",
			Pattern: stackTrace + `(?:\w+\.)+(?P<error>[\w$]*Exception: .*)`,
			Kind:    spec.Because, Within: time.Second,
			Means:    "${error}",
			Versions: anyVersion,
			Built:    `Caused by: java.io.IOException: Invalid argument`,
		},
		{
			Text:    "OutOfMemoryError: ",
			Pattern: stackTrace + `java\.lang\.(?P<error>OutOfMemoryError: .*)`,
			Kind:    spec.Because, Within: time.Second,
			Means:    "${error}",
			Versions: anyVersion,
			Built:    `java.lang.OutOfMemoryError: Java heap space`,
		},
		// The errors of the operating system, in lines that say nothing more.
		{
			Text: "no space left on device", AnyCase: true,
			Kind:     spec.Trouble,
			Means:    "could not write: its disk is full",
			Next:     checkSpace,
			Versions: anyVersion,
			Recorded: `2026-12-26T12:36:30.208Z [ERROR] agent.server.raft: failed to commit logs: error="write /data/n2/raft/raft.db: no space left on device"`,
		},
		{
			Text: "read-only file system", AnyCase: true,
			Kind:     spec.Trouble,
			Means:    "could not write: its file system is read-only",
			Next:     checkDisk,
			Versions: anyVersion,
			Built:    `open /data/wal/0.tmp: read-only file system`,
		},
		{
			Text: "input/output error", AnyCase: true,
			Kind:     spec.Trouble,
			Means:    "got an I/O error from a device",
			Next:     checkDisk,
			Versions: anyVersion,
			Built:    `sync /data/wal/0.wal: input/output error`,
		},
		{
			Text: "too many open files", AnyCase: true,
			Kind:     spec.Trouble,
			Means:    "had too many open files",
			Next:     checkFiles,
			Versions: anyVersion,
			Built:    `accept tcp 10.0.0.1:2379: accept4: too many open files`,
		},
	},

	Errors: []Message{
		{
			Text: "no space left on device", AnyCase: true,
			Or:       []string{"disk quota exceeded"},
			Next:     checkSpace,
			Versions: anyVersion,
			Built:    `panic: write /data/wal: no space left on device`,
		},
		{
			Text: "input/output error", AnyCase: true,
			Or:       []string{"read-only file system"},
			Next:     checkDisk,
			Versions: anyVersion,
			Built:    `panic: sync /data/wal: input/output error`,
		},
		{
			Text: "too many open files", AnyCase: true,
			Next:     checkFiles,
			Versions: anyVersion,
			Built:    `java.io.IOException: Too many open files`,
		},
		{
			Text: "out of memory", AnyCase: true,
			Or:       []string{"OutOfMemoryError", "cannot allocate memory"},
			Next:     "find out what takes so much memory, and what its limit is",
			Versions: anyVersion,
			Built:    `fatal error: runtime: out of memory`,
		},
		{
			Text:     "acquire lock on file",
			Or:       []string{"file already locked"},
			Next:     otherProcess,
			Versions: anyVersion,
			Built:    `org.apache.kafka.common.KafkaException: Failed to acquire lock on file .lock in /data.`,
		},
		// An access token that lacks a right gets these words too, so the line must be about a file.
		{
			Text: "permission denied", AnyCase: true,
			Pattern:  `\b(?:open\w*|mkdir|l?stat|read|write|remove|rename|unlink\w*|chmod|chown)\b[^:=]*: [Pp]ermission denied|\(Permission denied\)|Permission denied(?:: ['"]?/| \(os error 13| \[\w*[:/])|: Permission denied\b[^:]*$`,
			Next:     checkOwner,
			Versions: anyVersion,
			Built:    `panic: open /data/member/snap/db: permission denied`,
		},
		{
			Text:     "AccessDeniedException",
			Or:       []string{"eacces"},
			Next:     checkOwner,
			Versions: anyVersion,
			Built:    `java.nio.file.AccessDeniedException: /data/meta.properties`,
		},
		{
			Text:     "leaderelection lost",
			Next:     "it could not renew its lease in time: look at the disk and the load of the data store, and at its earlier lines",
			Versions: anyVersion,
			Built:    `time="2026-03-02T10:00:00Z" level=fatal msg="leaderelection lost for k3s"`,
		},
		{
			Text: "no such file or directory", AnyCase: true,
			Or:       []string{"NoSuchFileException", "FileNotFoundException"},
			Next:     missingFile,
			Versions: anyVersion,
			Built:    `panic: open /data/member/snap/db: no such file or directory`,
		},
	},
}
