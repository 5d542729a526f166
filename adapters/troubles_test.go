package adapters

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
)

// TestTroubles has a line for each sentence, and what it means. "→ n" is another server.
func TestTroubles(t *testing.T) {
	shown := make(map[*trouble]bool)
	for _, c := range [][2]string{
		// etcd
		{`{"msg":"failed to publish local member to cluster through raft"}`, "could not finish starting, because the cluster did not commit its registration"},
		{`{"msg":"serving /health false; no leader"}`, "knew no leader"},
		{`{"msg":"dropped internal Raft message since sending buffer is full","remote-peer-id":"a1"}`, "dropped messages for {peer}, which is slow or unreachable → a1"},
		{`{"level":"warn","caller":"wal/wal.go:805","msg":"slow fdatasync","took":"2.5s","expected-duration":"1s"}`, "waited {took} for its disk to write the log · 2.5s"},
		{`2020-01-02 10:00:00.1 W | wal: sync duration of 3.5s, expected less than 1s`, "waited {took} for its disk to write the log · 3.5s"},
		{`{"msg":"leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk","to":"a1","exceeded-duration":"90ms"}`, "sent heartbeats {took} too late: it is overloaded, probably by a slow disk · 90ms"},
		{`W | etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 1.5s, to a1)`, "sent heartbeats {took} too late: it is overloaded, probably by a slow disk · 1.5s"},
		{`rafthttp: request sent was ignored (cluster ID mismatch: peer[a1]=c1, local=c2)`, "and {peer} belong to different clusters: one of them was rebuilt, or has the data of another cluster → a1"},
		{`{"msg":"request sent was ignored by remote peer due to cluster ID mismatch","remote-peer-id":"a1"}`, "and {peer} belong to different clusters: one of them was rebuilt, or has the data of another cluster → a1"},
		{`rafthttp: streaming request ignored (cluster ID mismatch got c1 want c2)`, "hears from a member of another cluster: one of them was rebuilt, or has the data of another cluster"},
		{`C | etcdmain: error validating peerURLs {ClusterID:c1}: member count is unequal`, "starts with a member list that differs from the cluster's"},
		{`error validating peerURLs: unmatched member while checking PeerURLs`, "starts with a member list that differs from the cluster's"},
		{`etcdserver: mvcc: database space exceeded`, "accepts no writes, because its database is full"},
		{`{"msg":"alarm raised","alarm":"NOSPACE"}`, "accepts no writes, because its database is full"},
		{`{"msg":"prober found high clock drift","remote-peer-id":"a1","clock-drift":"3s"}`, "and {peer} have clocks that differ by {took} → a1 · 3s"},
		{`W | rafthttp: the clock difference against peer a1 is too high [4s > 1s]`, "and {peer} have clocks that differ by {took} → a1 · 4s"},
		{`{"msg":"prober detected unhealthy status","remote-peer-id":"a1","error":"connection refused"}`, "cannot reach → a1"},
		{`{"msg":"lost TCP streaming connection with remote peer","remote-peer-id":"a1"}`, "cannot reach → a1"},
		{`{"msg":"peer became inactive (message send to peer failed)","peer-id":"a1"}`, "cannot reach → a1"},
		{`W | rafthttp: health check for peer a1 could not connect: i/o timeout`, "cannot reach → a1"},
		{`W | rafthttp: lost the TCP streaming connection with peer a1 (stream Message reader)`, "cannot reach → a1"},
		{`I | rafthttp: peer a1 became inactive`, "cannot reach → a1"},
		{`sender: error posting to a1: dial tcp: i/o timeout`, "cannot reach → a1"},
		{`E | rafthttp: failed to dial a1 on stream Message (EOF)`, "cannot reach → a1"},
		{`{"msg":"waiting for ReadIndex response took too long, retrying"}`, "waited for the leader before it could answer reads"},
		{`etcdserver: request timed out, possibly due to previous leader failure`, "had requests that timed out, possibly because the leader had failed"},
		{`etcdserver: request timed out, possibly due to connection lost`, "had requests that timed out, possibly because of a lost connection"},
		{`publish error: etcdserver: request timed out`, "had requests that timed out: the cluster did not commit them in time"},
		{`msg="Failed to test data store connection: context deadline exceeded"`, "could not reach its data store"},
		{`rpc error: etcdserver: no leader`, "knew no leader"},
		{`rpc error: etcdserver: leader changed`, "had requests that failed because the leader changed"},
		{`{"msg":"apply request took too long","took":"750ms"}`, "took {took} for a request · 750ms"},
		{`etcdserver: read-only range request "key:\"a\"" took too long (850ms) to execute`, "took {took} for a request · 850ms"},
		{`raftlog: found conflict at index 90 [existing term: 7, conflicting term: 8]`, "replaced its log from entry 90 on, because it differed from the leader's"},
		{`{"msg":"failed to reach the peer URL","remote-member-id":"a1"}`, "cannot reach → a1"},
		{`W | etcdserver: failed to reach the peerURL(http://a:2380) of member a1 (EOF)`, "cannot reach → a1"},
		{`{"msg":"peer became active","peer-id":"a1"}`, "reaches → a1"},
		{`I | rafthttp: peer a1 became active`, "reaches → a1"},
		{`{"msg":"rejected connection on peer endpoint","error":"remote error: tls: bad certificate"}`, "and its peers could not connect: remote error: tls: bad certificate"},
		// Consul, Nomad, Vault
		{`[INFO] raft: pipelining replication: peer="{Voter n2 10.0.0.2:8300}"`, "reaches → 10.0.0.2:8300"},
		{`[INFO]  agent.server: New leader elected: payload=n2`, "heard that n2 was elected leader"},
		{`[ERR] agent: failed to sync remote state: No cluster leader`, "knew no leader"},
		{`Failed to start Raft: failed to load any existing snapshots`, "could not start, because none of its snapshots can be loaded"},
		{`[ERROR] agent.server: failed to establish leadership: error="x"`, "was elected, and could not start working as leader"},
		{`[INFO] serf: EventMemberFailed: n2 10.0.0.2`, "cannot reach → n2"},
		{`[INFO] memberlist: Suspect n2 has failed, no acks received`, "cannot reach → n2"},
		{`[ERROR] core: Vault is sealed`, "is sealed, and takes no part"},
		{`[ERROR] core: failed to retry join raft cluster: retry=2s`, "could not join the cluster"},
		{`[ERR] memberlist: failed to receive: No installed keys could decrypt the message`, "could not decrypt the gossip of another node"},
		{`Member 'n2' has conflicting node ID 'a' with this agent's ID`, "has met two nodes with the same id"},
		{`[ERR] memberlist: Conflicting address for n2.dc1. Mine: 10.0.0.2:8301 Theirs: 10.0.0.3:8301`, "has met the name n2.dc1 at two addresses"},
		{`[ERR] consul: 'n1' and 'n2' are both in bootstrap mode.`, "is in bootstrap mode, and so is another server"},
		{`[ERROR] raft: failed to send snapshot to: peer=n2`, "could not send its snapshot to a follower"},
		{`raft apply failed: timed out enqueuing operation`, "could not take writes as fast as they came"},
		// MongoDB
		{`InvalidReplicaSetConfig: replica set IDs do not match, ours: 1`, "and another member belong to different replica sets: one of them was initiated by itself"},
		{`Locally stored replica set configuration does not have a valid entry for the current node`, "is not in the configuration that it has stored"},
		{`We are too stale to catch up`, "is too far behind to catch up from the oplog"},
		// ZooKeeper and braft
		{`WARN Cannot open channel to 2 at election address zk-2/10.0.0.2:3888`, "cannot reach → zk-2"},
		{`WARN Unexpected exception, tries=0, connecting to /10.0.0.2:2888`, "cannot reach → 10.0.0.2:2888"},
		{`WARN fsync-ing the write ahead log in SyncThread:1 took 2500ms which`, "waited {took} for its disk to write the log · 2.5s"},
		{`Detected pause in JVM or host machine (eg GC): pause of approximately 4000ms`, "stood still for {took} · 4s"},
		{`INFO Notification time out: 400`, "looked for a leader, and got no answer"},
		{`WARN Exception when following the leader`, "lost the connection to its leader"},
		{`reason: Not sufficient followers synced, only synced with sids: [ [1] ]`, "stepped down because it heard from no majority"},
		{`Group g fail to issue RPC to 10.0.0.2:8100:0 _consecutive_error_times=1, [E112]`, "cannot reach → 10.0.0.2:8100:0"},
		{`node g:a received PreVoteResponse from 10.0.0.2:8100:0 error: [E112]`, "cannot reach → 10.0.0.2:8100:0"},
		{`node g:a term 3 steps down when alive nodes don't satisfy quorum`, "stepped down because it heard from no majority"},
		// Apache Kafka
		{`INFO event failed with StaleBrokerEpochException in 9 microseconds`, "refused a request from a broker with an outdated registration"},
		{`ERROR Shutting down because we were unable to register with the controller quorum.`, "shut down because it could not register with the controllers"},
		{`INFO Unable to send a heartbeat because the RPC got timed out`, "could not send its heartbeat to the controller in time"},
		{`ERROR Unexpected error INCONSISTENT_CLUSTER_ID in FETCH response`, "and another node belong to different clusters"},
		{`WARN Connection to node 2 (c2/10.0.0.2:9093) could not be established. Node may not be available.`, "cannot reach → 2"},
		{`INFO Disconnecting from node 2 due to request timeout.`, "cannot reach → 2"},
		{`INFO Insufficient remaining votes to become leader (rejected by [1, 2]). We will backoff`, "was refused votes by these voters: 1, 2"},
		// NATS JetStream
		{`[INF] JetStream cluster new metadata leader: n2/c1`, "heard that n2/c1 was elected meta leader"},
		{`[WRN] JetStream cluster stream '$G > orders' has NO quorum, stalled.`, "has no quorum for $G > orders"},
		{`[WRN] Catchup for stream '$G > orders' stalled`, "could not catch up with the stream $G > orders"},
		{`[WRN] Error applying entries to '$G > orders': catchup failed, too many retries`, "gave up catching up with a stream"},
		{`[WRN] Healthcheck failed: "JetStream has not established contact with a meta leader"`, "knew no meta leader"},
		{`[ERR] JetStream out of File resources, will be DISABLED`, "switched JetStream off: it is out of File resources"},
		{`[WRN] 10.0.0.1:6222 - rid:3 - Readloop processing time: 2.5s`, "took {took} for one read: it is overloaded · 2.5s"},
		{`[WRN] Resetting stream cluster state for '$G > orders'`, "dropped its copy of the stream $G > orders, to fetch it again"},
		// Redpanda and ScyllaDB
		{`Reactor stalled for 45 ms on shard 2.`, "stalled for {took} · 45ms"},
		{`raft - heartbeat_manager.cc:1 - Received error when sending heartbeats to node 2 - timeout`, "cannot reach → 2"},
		{`raft - heartbeat_manager.cc:1 - Closing unresponsive connection to 2`, "cannot reach → 2"},
		{`gossip - Node 10.0.0.2 has restarted, now UP, status = NORMAL`, "saw that 10.0.0.2 restarted"},
		{`gossip - InetAddress 10.0.0.2 is now DOWN, status = NORMAL`, "cannot reach → 10.0.0.2"},
		{`raft operation [read_barrier] timed out, there is no raft quorum, total voters count: 3, alive voters count: 1`, "has no quorum: 1 of 3 voters are alive"},
		// RabbitMQ
		{`Quorum queue recovery: configured member of queue 'jobs' in vhost '/' was not found on this node.`, "has no log of the queue jobs, of which it is a member, and begins a new one: its log is lost, or it was down when the queue was made"},
		{`Mnesia(rabbit@a): ** ERROR ** mnesia_event got {inconsistent_database, running_partitioned_network, rabbit@b}`, "was cut off from other nodes, and runs on by itself"},
		{`node rabbit@b down: net_tick_timeout`, "cannot reach → rabbit@b"},
		{`node rabbit@b down: connection_closed`, "cannot reach → rabbit@b"},
		{`Waiting for Mnesia tables for 30000 ms, 9 retries left`, "waits for the nodes that were stopped after it"},
		{`** Node 'rabbit@b' not responding **`, "cannot reach → rabbit@b"},
		{`Partial partition detected:`, "found a partition in which only some nodes have lost each other"},
		{`Cluster minority/secondary status detected - awaiting recovery`, "paused, because it reached no majority of the nodes"},
		{`disk resource limit alarm set on node rabbit@a.`, "blocked its publishers, because it is short of disk"},
		{`Connection attempt from node rabbit@b rejected. Invalid challenge reply.`, "refused a node or a tool with another Erlang cookie"},
		{`Node rabbit@a thinks it's clustered with node rabbit@b, but rabbit@b disagrees`, "and another node disagree on whether they are one cluster: one of them was reset or removed"},
		// CockroachDB
		{`replica unavailable: (n1,s1):1 unable to serve request to r26:/Min [(n1,s1):1]: lost quorum (down: (n5,s5):2,(n4,s4):4); closed`, "has no quorum for range 26 (down: (n5,s5):2,(n4,s4):4)"},
		{`E range requires a replication change, but lacks a quorum of live replicas (0/2)`, "has ranges without a quorum: 0 of 2 replicas are alive"},
		{`raft status: {"id":"3","term":21,"vote":"1","commit":8,"lead":"0","raftState":"StatePreCandidate"}`, "has a range in which nobody leads (term 21)"},
		{`W first range unavailable; resolvers exhausted`, "could not reach the first range, which it needs to find the others"},
		{`F disk stall detected: unable to write to /d within 20s`, "stopped, because its disk did not answer"},
		{`W disk slowness detected: write to file a has been ongoing for 5.5s, exceeded 5.0s`, "waited {took} for its disk · 5s"},
		{`W slow heartbeat took 4.5s; err=context deadline exceeded`, "took {took} to renew its liveness · 4.5s"},
		{`W failed node liveness heartbeat: context deadline exceeded`, "could not renew its liveness, and so may lose its leases"},
		{`F clock synchronization error: this node is more than 500ms away`, "stopped, because its clock differs from those of the others"},
		{`W have been waiting 60.5s for proposing command RequestLease`, "has a range that accepts no writes: a command waited for {took} · 1m0.5s"},
		// NATS at its default level
		{`[INF] Self is new JetStream cluster metadata leader`, "was elected meta leader"},
		{`[INF] JetStream cluster no metadata leader`, "knew no meta leader"},
		{`[WRN] JetStream is not current with the meta leader`, "was behind the meta leader"},
		// dragonboat
		{`W | transport: 10.0.0.2:63001 became unreachable, affected 3 nodes`, "cannot reach → 10.0.0.2:63001"},
		// SOFAJRaft
		{`WARN Fail to issue RPC to 10.0.0.2:7848, consecutiveErrorTimes=1, error=x`, "cannot reach → 10.0.0.2:7848"},
		{`WARN Channel in TRANSIENT_FAILURE state: 10.0.0.2:7848.`, "cannot reach → 10.0.0.2:7848"},
		// whatever is under them
		{`write /d/wal: no space left on device`, "could not write: its disk is full"},
		{`open /d/wal: read-only file system`, "could not write: its file system is read-only"},
		{`sync /d/wal: input/output error`, "got an I/O error from a device"},
		{`accept tcp: too many open files`, "had too many open files"},
	} {
		n, ok := FindTrouble([]byte(c[0]))
		require.True(t, ok, c[0])
		got := n.Text
		if n.Kind == spec.CannotReach {
			got = "cannot reach"
		}
		if n.Kind == spec.Reaches || n.Kind == spec.Replicates {
			got = "reaches"
		}
		if n.Other != "" {
			got += " → " + n.Other
		}
		if n.Took != 0 {
			got += " · " + time.Duration(n.Took).String()
		}
		require.Equal(t, c[1], got, c[0])
		shown[first([]byte(c[0]))] = true
	}
	allShown(t, shown, len(programs), len(problems))
	allShown(t, shown, len(programs)+len(problems)+len(fatalErrors), len(systemErrors))
}

// allShown requires a line for each of n sentences from an index on.
func allShown(t *testing.T, shown map[*trouble]bool, from, n int) {
	for i := from; i < from+n; i++ {
		require.True(t, shown[&troubles[i]], "no line shows %s %s", troubles[i].key, troubles[i].pattern())
	}
}

// first is the sentence that a line is read as.
func first(line []byte) *trouble {
	for i := range troubles {
		if t := &troubles[i]; t.find(line) != nil {
			return t
		}
	}
	return nil
}

// TestNoTrouble: what a healthy program says in similar words.
func TestNoTrouble(t *testing.T) {
	for _, line := range []string{
		`==> Caught signal: hangup`,
		`  | * Vault is sealed`,
		`http: panic serving 10.0.0.9:5100: runtime error`,
		`[INFO] raft: initial configuration: index=0 servers="[{Suffrage:Voter ID:a Address:a:1}]"`,
		`[ERROR] agent: request failed: error="context deadline exceeded"`,
		`I | rafthttp: established a TCP streaming connection with peer a1 (stream Message reader)`,
		`gossip - InetAddress 10.0.0.2 is now UP, status = NORMAL`,
		`[INFO] serf: EventMemberJoin: n2 10.0.0.2`,
		`INFO [BrokerToControllerChannelManager id=1] Node -1 disconnected.`,
		`WARN Connection to node -2 (c2/10.0.0.2:9093) could not be established. Node may not be available.`,
	} {
		_, ok := FindTrouble([]byte(line))
		require.False(t, ok, line)
	}
}
