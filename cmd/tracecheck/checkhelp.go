package main

// checkHelp is what `tracecheck check --help` says.
const checkHelp = `Check replays what the servers did, and reports every step that the specification does
not allow, with the earlier lines that prove it. Pass the logs of all servers of a
cluster together: files, directories, archives, or - for stdin.

Exit status: 0 conforms, 1 violation, 2 wrong command line, 3 unreadable input,
4 inconclusive.`

// checkDetails is what `tracecheck help check` adds.
const checkDetails = `What you can pass, and the topic of the manual (tracecheck help TOPIC):
  JSON traces         events or states with your own names                            json
  your own log        in text or JSON, with a mapping                                 mapping
  Kafka's metadata    log directories, dumps, or a running quorum at kraft://HOST     kraft
  server logs         also compressed, rotated, in archives or exported               inputs
  -                   stdin, also a log that is still being written                   live
  traces              of your own Raft: its states, its RPCs, or Maelstrom's store    recorders
  data and status     data directories and snapshots, and what etcdctl prints         data
  histories           what clients were told, as Jepsen writes it or as JSON          histories
  etcd://HOST:PORT    a running cluster; also consul://, nomad:// and nats://         ask
  Kafka's disks       partitions, or a running cluster at kafka://HOST                kafka
  kafka://HOST/TOPIC  a topic whose records are lines of a log                        kafka-topics

The logs of one cluster are checked as one trace, in an order in which every message is
sent before it is received, whatever the clocks say. Where a guess about which logs belong
together would decide, the report asks; see tracecheck help clusters.

Findings go to stdout; those of a live log while it runs. The summary of each trace goes
to stderr; see tracecheck help report.

In full, the exit status is:
  0    conforms; or loss: data was lost as the system's settings allow, or a cluster was
       forced (--fail-on loss: 1)
  1    violation; or alarm: the system itself says that its log or its consensus is broken
  2    wrong command line
  3    the input cannot be read or is damaged
  4    inconclusive: a missing line would explain what looks wrong, or too little could be
       checked. That is, fewer than half of the lines that could matter were understood,
       or it shows no election, replication, data or clients
  5    a bug in tracecheck
  130  interrupted by Ctrl-C before anything was found
With several traces the worst wins, in the order 5, 1, 3, 4, 0. An empty trace among
others counts only with --strict.`

// theThreeUses are the examples with which the help of the program and that of check begin.
const theThreeUses = `  tracecheck check trace.ndjson                 # validate a JSON trace
  tracecheck check /var/lib/kafka               # or Kafka's metadata log
  kubectl logs -f -l app=etcd --prefix --tail=-1 | tracecheck check -   # all pods, live
  tracecheck check states.ndjson                # check your own Raft, by its states`
