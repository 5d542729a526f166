import java.io.File;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.FileQuorumStateStore;
import org.apache.kafka.raft.QuorumState;
import org.apache.kafka.raft.VoterSet;
import org.apache.kafka.raft.internals.KRaftControlRecordStateMachine;
import org.apache.kafka.raft.internals.KafkaRaftMetrics;
import org.apache.kafka.raft.internals.StringSerde;
import org.apache.kafka.server.common.OffsetAndEpoch;

/**
 * A voter that knows the leader of an epoch must not restart as a candidate of that epoch. Kafka 4.4.0 fails this test.
 *
 * <p>Run it with: java -cp 'kafka/libs/*' CandidateAgainTest.java
 */
public class CandidateAgainTest {
    static final InetSocketAddress UNUSED = InetSocketAddress.createUnresolved("localhost", 9093);
    static final VoterSet VOTERS = VoterSet.fromInetSocketAddresses(new ListenerName("CONTROLLER"), Map.of(1, UNUSED, 2, UNUSED, 3, UNUSED));

    public static void main(String[] args) throws Exception {
        expectFollowerAfterRestart("without a campaign", false);
        expectFollowerAfterRestart("after a lost election", true);
    }

    static void expectFollowerAfterRestart(String name, boolean campaigns) throws Exception {
        File file = Files.createTempDirectory("log").resolve("quorum-state").toFile();
        QuorumState before = startVoter1(file);
        if (campaigns) {
            before.transitionToProspective();
            before.transitionToCandidate();
        }
        before.transitionToFollower(1, 2, VOTERS.listeners(2)); // voter 2 has won epoch 1

        QuorumState after = startVoter1(file);
        if (after.isCandidate() && after.epoch() == 1) {
            throw new AssertionError(name + ": voter 1 restarts as a candidate of epoch 1, which voter 2 leads: " + Files.readString(file.toPath()));
        }
        System.out.println(name + ": passed");
    }

    static QuorumState startVoter1(File file) {
        var metrics = new KafkaRaftMetrics(new Metrics(), "raft");
        var voters = new KRaftControlRecordStateMachine(VOTERS, null, new StringSerde(), 1 << 20, new LogContext(), metrics, ignored -> { });
        var state = new QuorumState(OptionalInt.of(1), new Uuid(1, 1), voters, VOTERS.listeners(1), new SupportedVersionRange((short) 0, (short) 1),
            1000, 2000, new FileQuorumStateStore(file), Time.SYSTEM, new LogContext(), new Random(0), metrics);
        state.initialize(new OffsetAndEpoch(0, 0));
        return state;
    }
}
