package adapters

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestAlarms: what implementations say of themselves, in the frames in which they say it, and
// what it means. Each alarm of the list has a line here.
func TestAlarms(t *testing.T) {
	known := map[*alarm]bool{}
	for line, want := range map[string]string{
		`panic: tocommit(5588980) is out of range [lastIndex(3)]. Was the raft log corrupted, truncated, or lost? [recovered]`:                             "A01 this member has lost 5,588,977 entries that it had acknowledged",
		`{"level":"panic","caller":"raft/log.go:237","msg":"tocommit(8) is out of range [lastIndex(7)]. Was the raft log corrupted, truncated, or lost?"}`: "A01 this member has lost entry 8 that it had acknowledged",
		`[2024/05/06 10:00:00.001 +00:00] [FATAL] [lib.rs:480] ["to_commit 21 is out of range [last_index 17], raft_id: 5"]`:                               "A01 this member has lost 4 entries that it had acknowledged",
		`raft2024/05/06 10:00:00 PANIC: a1 state.commit 90 is out of range [5, 70]`:                                                                        "A01 this member has lost 20 entries that it knows to be committed",
		`thread 'raftstore-1' panicked at 'hs.commit 9 is out of range [5, 7], raft_id: 4'`:                                                                "A01 this member has lost 2 entries that it knows to be committed",
		`panic: applied(1200) is out of range [prevApplied(0), committed(3)]`:                                                                              "A01 this member has lost 1,197 entries that it has applied",
		`["applied(12) is out of range [prev_applied(0), committed(3)"]  applied(12) is out of range [prev_applied(0), committed(3)]`:                      "A01 this member has lost 9 entries that it has applied",
		`F190301 10:00:00 raft: after(8) is out of range [committed(9)]`:                                                                                   "A03 the log would change at entry 8, and all entries up to 9 are committed",
		`entry 12 conflict with committed entry [committed(14)]`:                                                                                           "A03 the log would change at entry 12, and all entries up to 14 are committed",
		`["entry 12 conflict with committed entry 14"]`:                                                                                                    "A03 the log would change at entry 12, and all entries up to 14 are committed",
		`rke2[5120]: panic: removed all voters`:                                                                                                            "A06 a change of members would leave the cluster without a voter",
		`panic: need non-empty snapshot`:                                                                                                                   "A06 this leader must send a snapshot, and has none",
		"redis-server: raft_server.c:1421: raft_apply_entry: Assertion `ety' failed.":                                                                      "A06 this node's Raft is in an impossible state",
		`["to_commit 21 is out of range [last_index 20], raft_id: 5, region_id: 73"]`:                                                                      "A01 this member has lost entry 21 that it had acknowledged (region 73)",
		`F240301 10:00:00.1 91 raft/log.go:1 [T1,n3,s3,r26/2:/Min] tocommit(9) is out of range [lastIndex(8)]`:                                             "A01 this member has lost entry 9 that it had acknowledged (range 26)",
		`{"s":"F","c":"ASSERT","msg":"Fatal assertion","attr":{"msgid":5007100}}`:                                                                          "A03 this member would have to roll back entries that are committed",
		`a1 attempted to restore snapshot as leader; should never happen`:                                                                                  "A06 this member leads, and was sent a snapshot of its term",
		`panic: entries[5:9) is unavailable from storage`:                                                                                                  "A01 entries are missing from the log of this member",
		`panic: log not found`:                                                                                                                               "A01 an entry is missing from the log of this server",
		`panic: invalid transition [leader -> candidate]`:                                                                                                    "A06 this member was about to change from leader to candidate, which Raft does not allow",
		`C | etcdmain: a1b2 found data inconsistency with peers`:                                                                                             "A04 the data of this member differ from those of the others",
		`W | etcdserver: alarm CORRUPT raised by peer a1b2`:                                                                                                  "A04 the data of the members differ",
		`{"level":"warn","msg":"alarm raised","alarm":"CORRUPT","from":"a1b2"}`:                                                                              "A04 the data of the members differ",
		`C | etcdserver: read wal error (walpb: crc mismatch) and cannot be repaired`:                                                                        "A05 the log of this member cannot be read from its disk",
		`{"level":"fatal","msg":"failed to read WAL, cannot be repaired","error":"wal: slice bounds out of range"}`:                                          "A05 the log of this member cannot be read from its disk",
		`C | etcdmain: recovering backend from snapshot error: failed to find database snapshot file (snap: snapshot file doesn't exist)`:                    "A05 a snapshot that the log of this member builds on is missing on its disk",
		`[FATAL] [lib.rs:480] ["[region 2] 5 unexpected raft log index: last_index 10 < applied_index 25"]`:                                                  "A01 this member has lost 15 entries that it has applied (region 2)",
		`[FATAL] ["[region 2] entry at apply index 701 doesn't exist, may lose data."]`:                                                                      "A01 this replica has lost entry 701 of its log (region 2)",
		`[FATAL] [region 9] hash at 71 not correct, want "12", got "13"!!!`:                                                                                  "A04 the data of this replica differ from those of the others (region 9)",
		`This node is terminating because a replica inconsistency was detected between [n1,s1,r9/2:/Table/5{1-2}]`:                                           "A04 the data of this replica differ from those of the others (range 9)",
		`panic: invalid commitTo index 511330, lastIndex() 52431`:                                                                                            "A01 this member has lost 458,899 entries that it had acknowledged",
		`entry 9 conflicts with committed entry, committed 11`:                                                                                               "A03 the log would change at entry 9, and all entries up to 11 are committed",
		`committed entries being changed, committed 11, first idx 9`:                                                                                         "A03 the log would change at entry 9, and all entries up to 11 are committed",
		`committed value moving backwards index 9, committed 11`:                                                                                             "A01 the commit index of this replica would go back",
		`panic: transitioning to candidate state from leader`:                                                                                                "A06 this replica was about to change its role in a way that Raft does not allow",
		`[ERR] RAFT [Na1 - S-R3F-x] Two leaders using the same term`:                                                                                         "A02 two servers lead in the same term (group S-R3F-x)",
		`[WRN] RAFT [Na1 - S-R3F-x] Corrupt WAL, will truncate`:                                                                                              "A05 the log of this server is damaged on its disk, and it drops what follows (group S-R3F-x)",
		`<Warning> RaftInstance: Receive AppendEntriesRequest from another leader(3) with same term, there must be a bug. Ignore it instead of exiting.`:     "A02 server 3 leads in the same term as this one",
		`<Fatal> RaftInstance: empty log at idx 1207, must be log corruption`:                                                                                "A05 entry 1,207 of this server's log cannot be read from its disk",
		"<Error> KeeperServer: Refused an `append_entries` request from server 2 (term 7) which would have rolled back already committed logs: it wanted to": "A03 server 2, which leads term 7, wants to replace entries that are committed here",
		`Code: 246. DB::Exception: Some records were lost, last committed log index 40, smallest available log index on disk 90. Manual intervention is`:     "A01 the log of this server begins with entry 90, and its snapshot ends at 40: the entries in between are lost",
		`[error] queue 'mail' in vhost '/': leader saw append_entries_rpc for same term 4 this should not happen`:                                            "A02 this member leads term 4, and so does another one",
		`raft.c:520: <raftlib> AE prev conflicts with committed entry`:                                                                                       "A03 the leader wants to replace an entry that is committed here",
		`Another peer k3:8081 declares that it is the leader at term 5 which was occupied by leader k2:8081.`:                                                "A02 k3:8081 leads term 5, and so does k2:8081",
		`Expected to delete index after 9, but it is lower than the commit index 12. Deleting committed entries can lead to inconsistencies`:                 "A03 the log would change at entry 9, and all entries up to 12 are committed",
		`java.lang.AssertionError: Expected to find the same entry at a committed index on all nodes, but found {0=Indexed{index=3}}`:                        "A04 the members hold different entries at a committed index",
		`ERROR [shard 0] assert - Assert failure: (../../../src/v/raft/consensus.cc:2001) 'x' Unable to get term for snapshot`:                               "A06 this node's Raft is in an impossible state",
		`follower log reversion is not allowed without --features loosen-follower-log-revert; matching: T1-N1-5; conflict: 1`:                                "A01 a follower has lost entries that it had acknowledged",
		`ERROR [shard 0] raft - Got append request/install snapshot/read_quorum from an unexpected leader`:                                                   "A02 this server heard from two leaders in one term",
		`Received request or response with leader OptionalInt[2] and epoch 5 which is inconsistent with current leader OptionalInt[3] and epoch 5`:           "A02 this node heard of two leaders in one epoch",
		`Caused by: java.lang.IllegalArgumentException: Attempt to truncate to offset 3, which is below the current high watermark 7`:                        "A03 the leader wants this node to drop its log from offset 3 on, which is committed",
		`[RaftManager id=1] The leader sent a snapshot id with a valid end offset 3 but with an invalid epoch 9 (org.apache.kafka.raft.KafkaRaftClient)`:     "A03 the leader names a snapshot that it cannot have",
		`Removing changelog /d/changelog_1_100.bin, because it goes after broken changelog entry`:                                                            "A05 the log of this server is damaged on its disk, and it drops what follows",
		`start node: raft_start(): io: closed segment 1-9 is past last snapshot 3-4-5`:                                                                       "A05 the log of this server cannot be read from its disk",
		`CorruptedLogException: Record doesn't match checksum. Log segment may be corrupted.`:                                                                "A05 the log of this server is damaged on its disk",
		`panic: freepages: failed to get all reachable pages (page 7: multiple references)`:                                                                  "A05 the database file of this member is damaged",
		`panic: invalid freelist page: 3, page type is leaf`:                                                                                                 "A05 the database file of this member is damaged",
	} {
		got, ok := FindAlarm([]byte(line))
		require.True(t, ok, line)
		require.Equal(t, want, got.Rule.ID+" "+got.Means)
		for i := range alarms {
			if a := &alarms[i]; a.rule == got.Rule && a.pattern().MatchString(line) {
				known[a] = true
			}
		}
	}
	for i := range alarms {
		require.True(t, known[&alarms[i]], "no line shows %s", alarms[i].pattern())
	}
}

// TestNoAlarm: trouble with the disk, the network or the time, and what a healthy member says.
func TestNoAlarm(t *testing.T) {
	for _, line := range []string{
		"a1 became follower at term 3",
		"a1 lost leader b2 at term 2",
		"failed to contact quorum of nodes, stepping down",
		"a1 [logterm: 2, index: 7] rejected MsgApp [logterm: 3, index: 7] from b2",
		`{"level":"info","msg":"repaired WAL","error":"unexpected EOF"}`,
		`{"level":"warn","msg":"alarm raised","alarm":"NOSPACE","from":"a1b2"}`,
		`{"level":"fatal","msg":"failed to read WAL, cannot be repaired","error":"read: no space left on device"}`,
		"Assert failure: (../../src/v/raft/consensus.cc:9) 'false' Could not write: No space left on device",
		"Assert failure: (../../src/v/storage/segment_appender.cc:9) 'false' Could not write",
		"panic: runtime error: index out of range [3] with length 3",
		"<Error> RaftInstance: sm_commit_index_ has been changed from 8 to 10, this thread attempted 9", // a snapshot came in between
		"pod web-1: invalid transition [running -> pending]",
		"[WRN] RAFT [Na1 - S-R3F-x] Falling behind in health check, commit 80 != applied 0",
		"follower did not have entry at 35228 in 2. Requesting from 35227",
	} {
		_, ok := FindAlarm([]byte(line))
		require.False(t, ok, line)
	}
}
