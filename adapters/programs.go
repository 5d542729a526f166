package adapters

import (
	"time"

	"github.com/tracecheck/tracecheck/spec"
)

// programs declares the life of the programs around the Raft libraries that have an adapter in Go: the first line of a
// process, its goodbye, and what an operator does to it. One adapter reads the library in all of them, and knows none of
// them. Other systems declare the same in their mappings.
//
// A program's first line must go to the same place as one of its goodbyes. Otherwise a log with only one of the two would
// make each orderly stop look like a crash.
var programs = []trouble{
	// etcd
	troubleKind(spec.ProcessStarts, "etcdmain: etcd Version: ", ``).saying("etcd"),
	troubleKind(spec.ProcessStarts, `"msg":"Running: "`, ``).saying("etcd"),
	troubleKind(spec.ProcessStarts, `"msg":"starting an etcd server"`, ``).saying("etcd"), // the first one in 3.4
	troubleKind(spec.ShutsDown, "signal; shutting down", `"signal":"(?P<signal>[^"]+)"`).saying("${signal}"),
	troubleKind(spec.ShutsDown, "signal, shutting down", `received (?P<signal>\w+) signal, shutting down`).saying("${signal}"),
	troubleKind(spec.ShutsDown, "closing etcd server", ``),
	troubleKind(spec.StartsEmpty, "has already been bootstrapped", `member \w+ has already been bootstrapped`),
	troubleKind(spec.Forced, "forcing restart", `forcing restart (?:of )?member`).saying("--force-new-cluster"),
	troubleKind(spec.Removes, "permanently removed from the cluster", ``),
	troubleKind(spec.Removes, "membership: removed member", `removed member (?P<peer>[0-9a-f]+) from`),
	troubleKind(spec.Removes, `"msg":"removed member"`, `"removed-remote-peer-id":"(?P<peer>\w+)"`),
	troubleKind(spec.Adds, "membership: added member", `added member (?P<peer>[0-9a-f]+) \[.*\] to cluster \w+$`),
	troubleKind(spec.Adds, `"msg":"added member"`, `"added-peer-id":"(?P<peer>\w+)"`),

	// Consul and Nomad
	troubleKind(spec.ProcessStarts, "==> Starting Consul agent", ``).saying("Consul"),
	troubleKind(spec.ProcessStarts, "==> Starting Nomad agent", ``).saying("Nomad"),
	troubleKind(spec.ShutsDown, "Caught signal", `Caught signal:? +(?P<signal>terminated|interrupt)`).saying("${signal}"),
	troubleKind(spec.ShutsDown, "agent: Caught", `Caught: signal=(?P<signal>terminated|interrupt)`).saying("${signal}"),
	troubleKind(spec.ShutsDown, "equesting shutdown", `agent: [Rr]equesting shutdown`),
	troubleKind(spec.Forced, "found peers.json file", ``).saying("peers.json"),

	// Vault
	troubleKind(spec.ProcessStarts, "proxy environment", `\] +proxy environment: http_proxy=|"@message":"proxy environment"`).saying("Vault"),
	troubleKind(spec.ShutsDown, "shutdown triggered", `==> (?:Vault|OpenBao) shutdown triggered`),
	troubleKind(spec.ShutsDown, "marked as sealed", ``).saying("sealed"),
	troubleKind(spec.FindsNoData, "security barrier not initialized", ``),
	troubleKind(spec.Forced, "raft recovery initiated", ``).saying("peers.json"),

	// rqlite
	troubleKind(spec.ShutsDown, "received signal \"", `\[rqlited\] .*received signal "(?P<signal>terminated|interrupt)"`).saying("${signal}"),
	troubleKind(spec.ShutsDown, "rqlite server stopped", ``),

	// hashicorp/raft in any of them
	troubleKind(spec.FindsNoData, "nitial configuration", `index=0\)?:? (?:servers=)?"?\[\]`),
	troubleKind(spec.Removes, "command=RemoveServer", `server-id=(?P<peer>\S+).* servers=(?P<voters>.*)`),
	troubleKind(spec.Adds, "command=Add", `command=Add\w+ server-id=(?P<peer>\S+)`),

	// dragonboat says this only at level DEBUG, so its mapping must not promise a goodbye
	troubleKind(spec.ShutsDown, " is stopping the nh stopper", ``),

	// MongoDB, whose mappings have the rest
	troubleKind(spec.FindsCrash, "Detected unclean shutdown", ``),

	// Apache Kafka
	troubleKind(spec.ProcessStarts, "Registered signal handlers for TERM", ``).saying("Kafka"),
	troubleKind(spec.ShutsDown, "Terminating process due to signal", `due to signal (?P<signal>\w+)`).saying("${signal}"),
}

// fatalErrors are the ways in which runtimes and loggers say that a process ends.
var fatalErrors = []trouble{
	fatal("Encountered fatal fault", `Encountered fatal fault: (?P<error>[^(]{1,100}?)(?: \(|$)`),
	fatal("Exiting Kafka due to fatal exception", `(?P<error>fatal exception(?: [a-z]+)*)`),
	fatal(`"level":"fatal"`, `"msg":"(?P<error>[^"]*)"(?:.*?"error":"(?P<detail>[^"]*)")?`).saying("${error}: ${detail}"),
	fatal(`"level":"panic"`, `"msg":"(?P<error>[^"]*)"(?:.*?"error":"(?P<detail>[^"]*)")?`).saying("${error}: ${detail}"),
	fatal(`"s":"F",`, `"msg":"(?P<error>[^"]*?)\.?"(?:.*?"(?:reason|error|errmsg)":"(?P<detail>(?:[^"\\]|\\.)*)")?`).saying("${error}: ${detail}"),
	fatal(" C | etcd", `\d C \| [\w/]+: (?P<error>.*)`),
	fatal("panic: ", `(?:^|\]: |\| |\dZ (?:stderr F )?)(?P<error>panic: .*)`),
	fatal("fatal error: ", `(?:^|\]: |\| |\dZ (?:stderr F )?)(?P<error>fatal error: .*)`),
	fatal("Error starting agent", `(?P<error>Error starting agent.*)`),
	fatal("Error initializing listener", `^(?P<error>Error initializing listener.*)`),
	fatal("Error initializing core", `(?P<error>Error initializing core.*)`),
	fatal("Error initializing storage", `(?P<error>Error initializing storage.*)`),
	fatal("level=fatal", `level=fatal msg="(?P<error>(?:[^"\\]|\\.)*)"`),
	fatal("[FTL] ", `\[FTL\] (?P<error>.*)`),
	fatal("Fatal error during ", `(?P<error>Fatal error during \w+ startup)`),
	fatal(", exiting abnormally", `(?P<error>[A-Z][a-z ]+), exiting abnormally`),
	fatal("Severe unrecoverable error", `(?P<error>Severe unrecoverable error)`),
	fatal("xception in initAndListen", `xception in initAndListen(?:: |.*"error":")(?P<error>(?:[^"\\]|\\.)*)`),
	fatal("Error during startup: ", `(?P<error>Error during startup: .*)`),

	// Java puts the error on the lines below its message.
	exception("Exception: ", `(?:\w+\.)+(?P<error>[\w$]*Exception: .*)`),
	exception("MemoryError: ", `java\.lang\.(?P<error>OutOfMemoryError: .*)`),
}

// exception describes a line of a stack trace that has an error. A collector may have put its time or its prefix before it.
func exception(key, sentence string) trouble {
	const start = `^(?:(?:\d{4}-\S+|\w{3} +\d+ [\d:.]+) (?:\S+ \S+: )?)?(?:Caused by: )?`
	return troubleKind(spec.Because, key, start+sentence).saying("${error}").watched(time.Second)
}

// fatal describes a message after which a process ends. The group called error says why.
func fatal(key, sentence string) trouble {
	return troubleKind(spec.Dies, key, sentence).saying("${error}")
}
