package adapters

import "github.com/tracecheck/tracecheck/spec"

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

	// hashicorp/raft in any of them
	troubleKind(spec.FindsNoData, "nitial configuration", `index=0\)?:? (?:servers=)?"?\[\]`),
	troubleKind(spec.Removes, "command=RemoveServer", `server-id=(?P<peer>\S+).* servers=(?P<voters>.*)`),
	troubleKind(spec.Adds, "command=Add", `command=Add\w+ server-id=(?P<peer>\S+)`),

	// Apache Kafka
	troubleKind(spec.ProcessStarts, "Registered signal handlers for TERM", ``).saying("Kafka"),
	troubleKind(spec.ShutsDown, "Terminating process due to signal", `due to signal (?P<signal>\w+)`).saying("${signal}"),
}

// fatalErrors are the ways in which runtimes and loggers say that a process ends.
var fatalErrors = []trouble{
	fatal("Encountered fatal fault", `Encountered fatal fault: (?P<error>[^(]{1,100}?)(?: \(|$)`),
	fatal("Exiting Kafka due to fatal exception", `(?P<error>fatal exception[ a-z]*[a-z])`),
	fatal(`"level":"fatal"`, `"msg":"(?P<error>[^"]*)"(?:.*?"error":"(?P<detail>[^"]*)")?`).saying("${error} ${detail}"),
	fatal(`"level":"panic"`, `"msg":"(?P<error>[^"]*)"(?:.*?"error":"(?P<detail>[^"]*)")?`).saying("${error} ${detail}"),
	fatal(" C | etcd", `\d C \| [\w/]+: (?P<error>.*)`),
	fatal("panic: ", `(?:^|\]: |\| |\dZ (?:stderr F )?)(?P<error>panic: .*)`),
	fatal("fatal error: ", `(?:^|\]: |\| |\dZ (?:stderr F )?)(?P<error>fatal error: .*)`),
	fatal("Error starting agent", `(?P<error>Error starting agent.*)`),
	fatal("Error initializing listener", `^(?P<error>Error initializing listener.*)`),

	// Java puts the error on the lines below its message.
	troubleKind(spec.Because, "Exception: ", `^(?:Caused by: )?(?:\w+\.)+\w*Exception: (?P<error>.*)`).saying("${error}"),
	troubleKind(spec.Because, "MemoryError: ", `^(?:Caused by: )?java\.lang\.(?P<error>OutOfMemoryError: .*)`).saying("${error}"),
}

// fatal describes a message after which a process ends. The group called error says why.
func fatal(key, sentence string) trouble {
	return troubleKind(spec.Dies, key, sentence).saying("${error}")
}
