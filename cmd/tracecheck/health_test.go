package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestHealth: the folders are recordings of real clusters, except for redisraft, which is synthetic, odd-member, in which the
// numbers of cp2 were changed, and nomad-replaced, whose last two lines are synthetic. Of the single files,
// only the answers, the crash loop, etcdctl's health and Vault's lists are real.
func TestHealth(t *testing.T) {
	t.Chdir("testdata/health")
	const anyExit = -1
	for _, c := range []struct {
		args        string
		exit        int
		want, never string
	}{
		{"nospace", 0, `^conforms: down: \S+ every member reports the alarm NOSPACE.* 8\. Clear the alarm: etcdctl alarm disarm`, "may fail"},
		{"nospace --fail-on down", 1, `^conforms`, ""},
		{"nospace --fail-on degraded -o json", 1, `"health": "down".*"nextChanges": true`, ""},
		{"learner --fail-on degraded", 0, `The cluster works.*cp4 \S+:2380 learner.*not checked.*the learner cp4`, ""},
		{"../../../../story/testdata/states/etcd-leader-paused --fail-on down", 0, `degraded: n3 is away`, ""},
		{"../../../../story/testdata/states/etcd-leader-paused --fail-on loss,degraded", 1, `no further one may fail`, ""},
		{"../../../../samples/redisraft/recorded-leader-killed/trace --fail-on down", 4, `the health is unknown`, `\d may fail`},
		{"odd-member", 1, `cp2 \S+ is 7 revisions ahead of.*\(1 violation\)`, "behind"},
		{"paste.txt", 1, `CORRUPT.*20 kB`, ""},
		{"nats-answers.json.gz", 0, `not checked.*keeps changing`, ""},
		{"wiped", anyExit, `degraded: master-2 is away.*1\. Stop master-2`, "traces"},
		{"repaired", anyExit, `The cluster works.*1 may fail`, "member remove"},
		{"outage", anyExit, `down: \S+ no leader since 11:42:12.*no majority.*tracecheck survivors`, "for the next"},
		{"sealed", anyExit, `down: \S+ no leader since 11:36:35.*vault-2 has been sealed`, "why it ended"},
		{"two-vaults", anyExit, `depends on whether`, `(?i)no (later )?leader|is down`},
		{"--cluster one=redisraft", anyExit, `2202 leads.*2 may fail\. That assumes that the followers still run`, ""},
		{"srv1.log", anyExit, `came back without its data`, "old copy"},
		{"n1.log", 1, `older than the beginning of its log`, "has lost"},
		{"journal.txt", anyExit, `restarted at 10:05:00`, "days"},
		{"crash-loop.log.gz", 0, `^conforms: \S+ n3 crashed 6 times in 32.4 s and could not write: its disk is full; no rule broken`, "nothing wrong"},
		{"frozen-leader", 0, `^conforms: \S+ degraded: n3 is away.*n3.log.gz is empty because n3 has been silent`, "fetch it again|nothing to check|traces|not among"},
		{"two-killed", 4, `down: \S+ no leader since 09:22:16.*no majority.*keeps n2 and \S+ out. Writes resume once either one is back`, "survivors.*survivors"},
		{"followers-apart", 4, `degraded: n3 has no working link to n1.*no further one may fail.*n1 could not reach n3`, "traces"},
		{"one-way", 4, `degraded: n1 has no working link to n2 and n3.*no further one may fail.*n1 has been silent \(the lines call it 15309eb48fb80c71\)`, "traces|15309.*15309"},
		{"quiet-follower", 4, `degraded: n3 has no working link to n2 and n1.*no further one may fail`, "traces|d4a702.*d4a702"},
		{"nameless-followers", 4, `degraded: n3 has no working link to n2.*n3 was cut off from n2`, "traces|the member 4cb|the member d4a"},
		{"only-gossip", 4, `^inconclusive: \S+ n2 and n3 could not reach each other`, "traces|his server"},
		{"all-silent", 4, `^empty: \S+n1.log, \S+n2.log, \S+n3.log: there is nothing to check`, "traces|more rule"},
		{"follower-returns", 0, `n1 could not reach n2.*n3 could not reach n2`, "n2 could not reach n2"},
		{"consul-stopped", 4, `n1 was told to stop.*n1 was removed from the cluster`, `127\.0\.0\.11`},
		{"nats-disk-full", 4, `n2 cannot write to its disk at the end; n2 could not write`, "his server"},
		{"../../../../story/testdata/late/consul-1.7.3-5-one-way", 4, `believing that n4 led.*n2 \(n2.log.gz\)`, "skipped|not among"},
		{"warned-leader", anyExit, `down: \S+ no leader since 14:02:45.*no majority.*keeps \S+ and \S+ out`, "traces"},
		{"late-answer", anyExit, `degraded: n4 cannot write to its disk.*n2 leads`, "is down|traces"},
		{"nomad-restored", anyExit, `n2 came back without its data.*it needs no repair`, "Stop n2"},
		{"nomad-replaced", 1, `the lines after it show a repair`, "Stop n1"},
		{"early-quota", 0, `down: .*quota.*larger --quota-backend-bytes`, "disarm.*disarm"},
		{"late-quota", 4, `down: .*quota.*larger --quota-backend-bytes`, "disarm.*disarm|traces"},
		{"../../../../story/testdata/late/etcd-3.4.23-3-follower-stopped", 4, `degraded: n3 is away`, `127\.0\.0\.13|traces`},
		{"one-way-answers.json --fail-on degraded", 1, `n1 follower .* behind a request through its Raft timed out`, "1 may fail"},
		{"nats-deposed-answers.json", 4, `In stream KEYS, n2 leads`, "each answer as leader"},
		{"endpoint-health.txt --fail-on down", 1, `down: \S+ the majority is gone without \S+29572 and \S+29573`, "traces"},
		{"list-peers.txt", 4, `not whether the followers run.*n1 leads.*n3 follower`, "may fail"},
		{"list-peers.json", 4, `not whether the followers run.*n1 leads.*n3 follower`, "may fail"},
		{"streams-end.log.gz --fail-on down", 4, `another one shows it back`, "is down"},
		{"streams-end-together.log.gz --fail-on down", 4, `have ended with their processes`, "is down"},
		{"unseen-winner.log.gz --fail-on down", 4, `but n\d may lead`, "is down"},
		{"exited.log.gz --fail-on down", 1, `^conforms: down: .*consul-2 exited \(status 137\)`, "may fail"},
		{"exited-journal.log.gz --fail-on down", 1, `exited \(status 9/KILL\)`, "may fail|FAILURE"},
		{"resent.log.gz", 0, `The cluster works.*nomad-2, the leader, was told to stop`, "nomad-1 went down"},
		{"durations.log", 4, `inconclusive`, `\d\.\d+m?s leads|traces`},
		{"doubted-clock.log.gz", 0, `etcd-3 leads.*The cluster is degraded`, "is down"},
		{"slow-disk --fail-on degraded", 1, `etcd-1 has a slow disk.*no further one may fail.*what slows the disk of etcd-1`, "1 may fail"},
		{"removed.log.gz", 0, `That happened \d times.*needs an empty one`, "count the voters"},
		{"learner-health.txt --fail-on degraded", 4, `1 may fail.*27374 learner`, "does not answer"},
		{"controller-back", 0, `server 2 leads`, "3 is away|out of reach since"},
		{"two-brokers.log", 4, `inconclusive`, "went down"},
		{"localhost:2379", 2, `check etcd://localhost:2379`, "kafka"},
		{"https://localhost:8501/v1/", 2, `'consul://localhost:8501\?tls=true'`, ""},
		{"http://root:word@localhost:2379", 2, `etcd://`, "word"},
		{"vault://localhost", 2, `Vault cannot be asked.*tracecheck check logs/`, ""},
		{"etcd://localhost --cacert ca.pem", 2, `ETCDCTL_CACERT`, "CONSUL"},
		{"consul://localhost -token=word", 2, `CONSUL_HTTP_TOKEN`, "word"},
		{"nomad://localhost?cert=a.pem", 2, `NOMAD_CLIENT_CERT`, ""},
	} {
		out, summary, exit := tracecheck(t, strings.Fields("check "+c.args)...)
		said := strings.Join(strings.Fields(out+summary), " ")
		assert.Regexp(t, c.want, said, c.args)
		if c.never != "" {
			assert.NotRegexp(t, c.never, said, c.args)
		}
		if c.exit != anyExit {
			assert.Equal(t, c.exit, exit, c.args)
		}
	}
}
