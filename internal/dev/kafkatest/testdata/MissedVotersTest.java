import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.raft.VoterSet;
import org.apache.kafka.raft.internals.KRaftControlRecordStateMachine;
import org.apache.kafka.raft.internals.KafkaRaftLog;
import org.apache.kafka.raft.internals.KafkaRaftMetrics;
import org.apache.kafka.raft.internals.StringSerde;
import org.apache.kafka.server.util.KafkaScheduler;

/**
 * After a truncation, a replica must count the last voters in its log. Kafka 4.4.0 fails this test.
 *
 * <p>Run it with: java -cp 'kafka/libs/*' MissedVotersTest.java
 */
public class MissedVotersTest {
    public static void main(String[] args) throws Exception {
        expectNewVoters("without a truncation", 0);
        expectNewVoters("after a truncation", 3);
    }

    static void expectNewVoters(String name, int uncommitted) throws Exception {
        var scheduler = new KafkaScheduler(1);
        scheduler.startup();
        var config = new MetadataLogConfig(new AbstractConfig(MetadataLogConfig.CONFIG_DEF, Map.of(), false));
        var directory = Files.createTempDirectory("log").resolve("__cluster_metadata-0").toFile();
        try (RaftLog log = KafkaRaftLog.createLog(new TopicPartition("__cluster_metadata", 0), Uuid.METADATA_TOPIC_ID, directory,
                Time.SYSTEM, scheduler, config, 1)) {
            var state = new KRaftControlRecordStateMachine(VoterSet.empty(), log, new StringSerde(), 1 << 20, new LogContext(),
                new KafkaRaftMetrics(new Metrics(), "raft"), ignored -> { });

            // The replica has the voters 1, 2 and 3 at offset 0, and then some records of epoch 1 that nobody else has.
            for (int i = 0; i <= uncommitted; i++) {
                appendVoters(log, 1, 1, 2, 3);
            }
            state.updateState();

            // The leader of epoch 2 has it drop those, as KafkaRaftClient.handleFetchResponse does.
            log.truncateTo(1);
            state.truncateNewEntries(1);

            // That leader has removed voter 3, at offset 1.
            appendVoters(log, 2, 1, 2);
            state.updateState();

            Set<Integer> voters = state.lastVoterSet().voterIds();
            if (!voters.equals(Set.of(1, 2))) {
                throw new AssertionError(name + ": the log ends with the voters [1, 2], but the replica counts " + voters);
            }
            System.out.println(name + ": passed");
        } finally {
            scheduler.shutdown();
        }
    }

    static void appendVoters(RaftLog log, int epoch, int... ids) {
        var voters = Arrays.stream(ids).mapToObj(id -> new VotersRecord.Voter().setVoterId(id).setVoterDirectoryId(new Uuid(1, id))).toList();
        var record = new VotersRecord().setVoters(voters);
        log.appendAsLeader(MemoryRecords.withVotersRecord(log.endOffset().offset(), 0, epoch, ByteBuffer.allocate(1024), record), epoch);
    }
}
