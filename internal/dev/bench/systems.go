package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
)

// system makes the endless logs of a healthy cluster. Its elections are those of a sample, with rising terms. The lines
// between them are synthetic. In a line, @T is the time, @N a rising number and @R a random one.
type system struct {
	layout   string // of the time
	start    []logged
	election func(n int) []logged
	others   []weighted
}

// logged is a line of server 0, 1 or 2.
type logged struct {
	server int
	text   string
}

// weighted is a line with its share of 100.
type weighted struct {
	share int
	text  string
}

// sample returns the lines of a sample, with @T for the first match of stamp in each.
func sample(path, stamp string) (lines []string) {
	pattern := regexp.MustCompile(stamp)
	must(0, check.Each(must(ingest.Open(filepath.Join("samples", path), 0)), func(line []byte) {
		lines = append(lines, strings.Replace(string(line), string(pattern.Find(line)), "@T", 1))
	}))
	return lines
}

// by gives lines to a server, and replaces texts in them. pairs has each text, and what it becomes.
func by(server int, lines []string, pairs ...string) (all []logged) {
	replacer := strings.NewReplacer(pairs...)
	for _, line := range lines {
		all = append(all, logged{server, replacer.Replace(line)})
	}
	return all
}

// turned renames three servers so that the first becomes the given one.
func turned(names [3]string, server int) (pairs []string) {
	for k, name := range names {
		pairs = append(pairs, name, names[(server+k)%3])
	}
	return pairs
}

// renumbered replaces a number after each of some texts.
func renumbered(from, to int, texts ...string) (pairs []string) {
	for _, text := range texts {
		pairs = append(pairs, fmt.Sprint(text, from), fmt.Sprint(text, to))
	}
	return pairs
}

func etcd() *system {
	ids := [3]string{"4fbba37666144fe2", "c1fa3dfa409f14d5", "e1cb429d7e2044ce"}
	lines := sample("etcd-server/kills-and-restarts/trace.log", `2026-[\d:T.-]+`)
	const info = `{"level":"info","ts":"@TZ","caller":`
	s := &system{layout: "2006-01-02T15:04:05.000000", others: []weighted{
		{30, lines[15]},
		{40, regexp.MustCompile(`index":\d+`).ReplaceAllString(lines[40], `index":@N`)},
		{10, info + `"mvcc/index.go:214","msg":"compact tree index","revision":@N}`},
		{10, info + `"mvcc/kvstore_compaction.go:66","msg":"finished scheduled compaction","compact-revision":@N,"took":"1.@Rms","hash":@R}`},
		{9, info + `"traceutil/trace.go:171","msg":"trace[@R] transaction","detail":"{read_only:false; response_revision:@N; number_of_response:1; }","duration":"112.@Rms","steps":["trace[@R] 'process raft request'  (duration: 111.@Rms)"],"step_count":1}`},
		{1, `{"level":"warn","ts":"@TZ","caller":"etcdserver/util.go:170","msg":"apply request took too long","took":"104.@Rms","expected-duration":"100ms","prefix":"read-only range ","request":"key:\"/registry/pods/default/web-@R\" ","response":"range_response_count:1 size:@R"}`},
	}}
	for server := range ids {
		s.start = append(s.start, by(server, lines[:15], turned(ids, server)...)...)
	}
	s.election = func(n int) []logged {
		leader, term := n%3, n+2
		end := fmt.Sprintf("logterm: %d, index: %d", n+1, 3+500*n)
		won := by(leader, lines[23:39], slices.Concat(
			turned(ids, leader), renumbered(1, term-1, "term "), renumbered(2, term, "term "), []string{"logterm: 1, index: 3", end},
		)...)
		var votes []logged
		for _, voter := range []int{(leader + 1) % 3, (leader + 2) % 3} {
			for _, message := range []string{
				fmt.Sprintf("[term: %d] received a MsgVote message with higher term from %s [term: %d]", term-1, ids[leader], term),
				fmt.Sprintf("became follower at term %d", term),
				fmt.Sprintf("[%s, vote: 0] cast MsgVote for %s [%s] at term %d", end, ids[leader], end, term),
			} {
				const head = `{"level":"info","ts":"@TZ","logger":"raft","caller":"v3@v3.7.0/raft.go:897","msg":"`
				votes = append(votes, logged{voter, head + ids[voter] + " " + message + `"}`})
			}
		}
		return slices.Concat(won[:10], votes, won[10:])
	}
	return s
}

// etcdWithWarnings is a member in trouble. A third of its lines are warnings, nearly all of which no system lists.
func etcdWithWarnings() *system {
	s := etcd()
	const warn = `{"level":"warn","ts":"@TZ","caller":`
	s.others[0].share -= 12
	s.others[1].share -= 21
	s.others = append(s.others,
		weighted{20, warn + `"txn/util.go:46","msg":"failed to apply request","took":"142.@Rµs","request":"header:<ID:@N > put:<key:\"/registry/pods/default/web-@R\" value_size:@R >","response":"","error":"auth: permission denied"}`},
		weighted{13, warn + `"auth/range_perm_cache.go:110","msg":"user doesn't exist","user-name":"web-@R"}`},
	)
	return s
}

func consul() *system {
	names := [3]string{"n2", "n3", "n1"} // n2 has written the sample
	as := func(server int) []string { return turned(names, server+2) }
	lines := sample("hashicorp/election/trace.log", `2026-[\d:T.-]+`)
	const voters = `index=1 servers="[{Suffrage:Voter ID:n1 Address:n1} {Suffrage:Voter ID:n2 Address:n2} {Suffrage:Voter ID:n3 Address:n3}]"`
	lines[0] = strings.Replace(lines[0], "index=0 servers=[]", voters, 1)
	s := &system{layout: "2006-01-02T15:04:05.000", others: []weighted{
		{50, "@TZ [DEBUG] agent.http: Request finished: method=GET url=/v1/health/service/web?index=@N&passing=1 from=10.0.3.17:@R latency=1.@Rms"},
		{15, "@TZ [DEBUG] agent: Check status updated: check=service:web-@R status=passing"},
		{15, "@TZ [DEBUG] agent.server.memberlist.lan: memberlist: Stream connection from=10.0.1.12:@R"},
		{10, "@TZ [DEBUG] agent.dns: request served from client: name=web.service.consul. type=A class=IN latency=0.@Rms client=10.0.2.4:@R client_network=udp"},
		{10, "@TZ [INFO]  agent: Synced service: service=web-@R"},
	}}
	for server := range names {
		s.start = append(s.start, by(server, lines[:2], as(server)...)...)
	}
	s.election = func(n int) (all []logged) {
		if n > 0 {
			all = by((n-1)%3, lines[1:2], as((n-1)%3)...)
		}
		return append(all, by(n%3, lines[2:24], append(as(n%3), renumbered(2, n+2, "term=")...)...)...)
	}
	return s
}

// kafka is a controller that votes for nodes 3 and 2 in turn.
func kafka() *system {
	lines := sample("kraft/4.4-leader-paused/nodes/node1.log.gz", `2026-[\d: -]+,\d+`)
	votes := lines[577:586]
	directory := func(node int) string {
		return regexp.MustCompile(fmt.Sprintf(`id=%d, directoryId=([\w-]+)\)`, node)).FindStringSubmatch(votes[0])[1]
	}
	swapped := []string{directory(2), directory(3), directory(3), directory(2)}
	for _, form := range []string{"(id=%d,", "leader=%d", "OptionalInt[%d]", "replicaId=%d", "%d=VoterState"} {
		two, three := fmt.Sprintf(form, 2), fmt.Sprintf(form, 3)
		swapped = append(swapped, two, three, three, two)
	}
	return &system{
		layout: "2006-01-02 15:04:05,000",
		start:  by(0, lines[:97]),
		election: func(n int) []logged {
			epochs := []string{"epoch=", "Epoch=", "epoch "}
			pairs := slices.Concat(renumbered(1, n+1, epochs...), renumbered(2, n+2, epochs...), renumbered(36, 36+500*n, "ffset="))
			if n%2 == 1 {
				pairs = append(pairs, swapped...)
			}
			return by(0, votes, pairs...)
		},
		others: []weighted{
			{20, "[@T] INFO [LocalLog partition=orders-7, dir=/var/lib/kafka] Rolled new log segment at offset @N in 2 ms. (kafka.log.LocalLog)"},
			{20, "[@T] INFO [ProducerStateManager partition=orders-7] Wrote producer snapshot at offset @N with 3 producer ids in 1 ms. (org.apache.kafka.storage.internals.log.ProducerStateManager)"},
			{20, "[@T] INFO [UnifiedLog partition=orders-7, dir=/var/lib/kafka] Deleting segment LogSegment(baseOffset=@N, size=@R, lastModifiedTime=1796103508000, largestRecordTimestamp=1796103508000) due to log retention time 604800000ms breach based on the largest record timestamp in the segment (kafka.log.UnifiedLog)"},
			{20, "[@T] INFO Deleted log /var/lib/kafka/orders-7/0000000000@N.log.deleted. (org.apache.kafka.storage.internals.log.LogSegment)"},
			{20, "[@T] INFO [GroupCoordinator 1]: Stabilized group billing-@R generation @N (__consumer_offsets-12) with 4 members (kafka.coordinator.group.GroupCoordinator)"},
		},
	}
}

// tikv has 2,000 regions, which elect in turn. Its sample is synthetic too.
func tikv() *system {
	const regions = 2000
	lines := sample("tikv/healthy/trace.log", `2024/[\d:/ ]+\.\d+`)[:27]
	return &system{
		layout: "2006/01/02 15:04:05.000",
		election: func(n int) []logged {
			term, region := 5+n/regions, 4*(n%regions+1)
			terms := []string{"term=", "term ", "term: "}
			pairs := slices.Concat(
				renumbered(4, region, "region_id="), renumbered(5, term, terms...), renumbered(6, term+1, terms...),
				renumbered(5, 100*term-495, "index=", "index: "),
			)
			for peer := 7; peer <= 9; peer++ {
				pairs = append(pairs, renumbered(peer, region+peer-6, "raft_id=", "from=", "from ", "for ", "{", ", ", `"[`)...)
			}
			if term == 5 {
				return by(0, lines, pairs...)
			}
			return by(0, lines[9:], pairs...)
		},
		others: []weighted{
			{30, `[@T +00:00] [INFO] [apply.rs:1699] ["execute admin command"] [command="cmd_type: CompactLog compact_log { compact_index: @N compact_term: 6 }"] [index=@N] [term=6] [peer_id=@R] [region_id=@R]`},
			{25, `[@T +00:00] [INFO] [scheduler.rs:596] ["get snapshot failed"] [err="Error(Request(message: \"region @R is missing\" region_not_found { region_id: @R }))"] [cid=@N]`},
			{25, `[@T +00:00] [INFO] [compaction_filter.rs:483] ["Compaction filter reports"] [filtered=@R] [total=@N]`},
			{20, `[@T +00:00] [INFO] [tracker.rs:254] [slow-query] [perf_stats.internal_key_skipped_count=@R] [scan.total=@R] [scan.processed=@R] [tag=select] [table_id=45] [txn_start_ts=@N] [total_process_time=1.@Rs] [remote_host=ipv4:10.0.1.4:@R] [region_id=@R]`},
		},
	}
}

// mongodb is a member that wins one election after another.
func mongodb() *system {
	lines := sample("mongodb/8.3-members/trace/n1.log.gz", `2026-[\d:T-]+\.\d+`)
	won := []string{lines[384], lines[385], lines[388], lines[389], lines[391], lines[400], lines[401], lines[402]}
	const head = `{"t":{"$date":"@T+00:00"},"s":"I",  `
	return &system{
		layout: "2006-01-02T15:04:05.000",
		start:  by(0, lines[9:10]),
		election: func(n int) []logged {
			return by(0, won, append(renumbered(0, n, `erm":`), renumbered(1, n+1, `erm":`)...)...)
		},
		others: []weighted{
			{30, head + `"c":"NETWORK",  "id":22943,   "ctx":"listener","msg":"Connection accepted","attr":{"remote":"10.0.2.4:@R","connectionId":@N,"connectionCount":212}}`},
			{30, head + `"c":"NETWORK",  "id":22944,   "ctx":"conn@N","msg":"Connection ended","attr":{"remote":"10.0.2.4:@R","connectionId":@N,"connectionCount":211}}`},
			{20, head + `"c":"ACCESS",   "id":20250,   "ctx":"conn@N","msg":"Authentication succeeded","attr":{"mechanism":"SCRAM-SHA-256","speculative":true,"principalName":"shop","authenticationDatabase":"admin","remote":"10.0.2.4:@R","extraInfo":{}}}`},
			{20, head + `"c":"COMMAND",  "id":51803,   "ctx":"conn@N","msg":"Slow query","attr":{"type":"command","ns":"shop.orders","command":{"find":"orders","filter":{"customer":@R},"$db":"shop"},"planSummary":"COLLSCAN","keysExamined":0,"docsExamined":@R,"numYields":41,"nreturned":3,"reslen":@R,"locks":{"Global":{"acquireCount":{"r":42}}},"protocol":"op_msg","durationMillis":131}}`},
		},
	}
}

// application is a service with a Raft of its own, which logs its requests and its elections as JSON. All lines are synthetic.
func application() *system {
	line := func(server int, msg, values string) logged {
		return logged{server, fmt.Sprintf(`{"time":"@TZ","level":"INFO","msg":%q,"node":"n%d",%s}`, msg, server+1, values)}
	}
	s := &system{layout: "2006-01-02T15:04:05.000"}
	s.election = func(n int) []logged {
		leader, term := n%3, fmt.Sprintf(`"term":%d`, n+1)
		vote := fmt.Sprintf(`%s,"candidate":"n%d"`, term, leader+1)
		return []logged{
			line(leader, "became candidate", term), line((leader+1)%3, "vote granted", vote), line((leader+2)%3, "vote granted", vote),
			line(leader, "became leader", term),
		}
	}
	for server := range 3 {
		request := line(server, "http request served", `"path":"/v1/orders/@N","code":200,"bytes":@R,"request_id":"@R-@R-@R"`)
		s.others = append(s.others, weighted{33, request.text})
	}
	return s
}

// sentencesWithIDs are messages of which no two are alike. Many have a word of Raft, and are no step.
var sentencesWithIDs = []string{
	"request @I from client-@R took @R ms", "started upload of block @I with @R bytes", "closed container @R of pipeline @I",
	"committed key /vol/bucket/@I in @R ms", "applied the quota of user-@R to bucket @I",
}

// logstash returns a line in the layout of logstash-logback-encoder.
func logstash(level string, value int64, message string) string {
	const layout = `{"@timestamp":"@TZ","@version":"1","level":%q,"level_value":%d,"logger_name":"shop.Store","thread_name":"worker-1","message":%q}`
	return fmt.Sprintf(layout, level, value, message)
}

// sentences is a service in Java whose steps are sentences too, with their terms and servers in them. All lines are synthetic.
func sentences() *system {
	line := func(message string) string { return logstash("INFO", 20000, message) }
	s := &system{layout: "2006-01-02T15:04:05.000"}
	s.election = func(n int) []logged {
		leader, term := n%3, n+1
		step := func(server int, what string) logged {
			return logged{server, line(fmt.Sprintf("n%d %s in term %d", server+1, what, term))}
		}
		vote := fmt.Sprintf("voted for n%d", leader+1)
		return []logged{step(leader, "became candidate"), step((leader+1)%3, vote), step((leader+2)%3, vote), step(leader, "became leader")}
	}
	for _, message := range sentencesWithIDs {
		s.others = append(s.others, weighted{20, line(message)})
	}
	return s
}
