import static org.junit.Assert.*;

import java.util.*;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.Test;

public class RaftTest {
    enum Role { Follower, Candidate, Leader }

    record Entry(long term, Optional<Map<String, Integer>> command) {}

    record Ask(long term, long lastLogIndex, long lastLogTerm) {}

    record Vote(long term, boolean voteGranted) {}

    @Test
    public void faults() throws Exception {
        var hook = new Hook("faults.ndjson", List.of("a", "b", "c"));
        hook.state("a", "role", Role.Candidate, "term", 1, "votedFor", "a");
        hook.state("c", "role", Role.Candidate, "term", 1, "votedFor", "c");
        hook.state("b", "role", Role.Follower, "term", 1, "votedFor", "a");
        hook.call("a", "c", new Ask(1, 0, 0)).accept(null);
        hook.call("a", "b", new Ask(1, 0, 0)).accept(new Vote(1, true));
        hook.restart("b");
        hook.state("b", "role", "follower", "term", 0, "votedFor", null);
        hook.call("c", "b", new Ask(1, 0, 0)).accept(new Vote(1, true));
    }

    @Test
    public void values() throws Exception {
        var entry = new Entry(1, Optional.of(Map.of("x", 1)));
        var hook = new Hook("values.ndjson", Map.of("voters", Set.of("a"), "profile", Map.of("configOnApply", true)));
        for (int i = 0; i < 2; i++) {
            hook.state("a", "role", new AtomicReference<>(Role.Leader), "votedFor", Optional.of("a"),
                "log", new ArrayDeque<>(List.of(entry)), "config", Map.of("voters", Set.of("a")));
        }
        hook.state("a", "votedFor", OptionalInt.empty(), "log", Map.of(10, entry, 9, entry));
        new Hook("values.ndjson").applied("a", 1, "x");
        var refusal = assertThrows(IllegalArgumentException.class, () -> hook.state("a", "role", 2));
        assertTrue(refusal.getMessage().contains("the role 2 has no name"));
    }

    @Test
    public void process() throws Exception {
        var header = Map.of("voters", List.of("a:1", "b"));
        Hook.forServer(".", "torn", header);
        Hook.forServer("process", "a:1", header).call("a:1", "b", "PreVote", Map.of("term", 1)).accept(null);
        Hook.forServer("process", "a:1", header).send("a:1", "b", "PreVote", Map.of("term", 1));
    }

    private static void state(Hook hook, String server, String role, int commit, Object... log) {
        hook.state(server, "role", role, "term", 1, "votedFor", "a", "commitIndex", commit, "log", log);
    }

    @Test
    public void longRun() throws Exception {
        var hook = new Hook("long.ndjson", "a", "b", "c");
        state(hook, "a", "candidate", 0);
        state(hook, "b", "follower", 0);
        for (int i = 1; i <= Integer.parseInt(System.getenv("ENTRIES")); i++) {
            var entry = Map.of("index", i, "term", 1, "command", "x" + i);
            state(hook, "a", "leader", i - 1, entry);
            for (String peer : List.of("b", "c")) {
                state(hook, peer, "follower", i - 1, entry);
                var request = Map.of("term", 1, "prevLogIndex", i - 1, "prevLogTerm", Math.min(i - 1, 1), "entries", List.of(entry), "leaderCommit", i - 1);
                hook.call("a", peer, "AppendEntries", request).accept(Map.of("term", 1, "success", true));
            }
            state(hook, "a", "leader", i, entry);
            hook.applied("a", i, "x" + i);
        }
    }
}
