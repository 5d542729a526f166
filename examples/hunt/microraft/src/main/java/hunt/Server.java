package hunt;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** One MicroRaft node behind the hunt's protocol, on the virtual clock. */
final class Server {
    /** The hunt's codes for an operation that has had no effect, and for one that may have had some. */
    private static final int UNAVAILABLE = 11, UNKNOWN = 13;

    /** The hunt wants a snapshot at least every 50 entries. Small batches let a follower get a part of the log. */
    private static final RaftConfig CONFIG = RaftConfig.newBuilder()
            .setLeaderElectionTimeoutMillis(1500)
            .setLeaderHeartbeatPeriodSecs(1)
            .setLeaderHeartbeatTimeoutSecs(3)
            .setCommitCountToTakeSnapshot(30)
            .setMaxPendingLogEntryCount(300)
            .setAppendEntriesRequestBatchSize(8)
            .setRaftNodeReportPublishPeriodSecs(3600)
            .build();

    private final Path folder;
    private final VirtualTime time = new VirtualTime();
    private final List<RaftEndpoint> members = new ArrayList<>();
    private Network.Name name;
    private Output out;
    private RaftNode node; // null until the first tick

    Server(Path folder) {
        this.folder = folder;
    }

    /** Takes a line of the hunt, and returns all lines that follow from it. */
    String handle(String line) {
        JsonObject message = JsonParser.parseString(line).getAsJsonObject();
        JsonObject body = message.getAsJsonObject("body");
        String type = body.get("type").getAsString();
        if (type.equals("init")) {
            join(message);
            return out.take();
        }
        time.set(message.get("now").getAsLong());
        if (node == null) {
            start(body.get("seed").getAsLong());
        }
        time.runDueTasks();
        switch (type) {
            case "tick" -> { }
            case "read", "write", "cas" -> serve(message, type.equals("read"));
            default -> node.handle(Network.unpack(body));
        }
        time.runDueTasks();
        out.idle(time.nextTask());
        return out.take();
    }

    private void join(JsonObject init) {
        JsonObject body = init.getAsJsonObject("body");
        name = new Network.Name(body.get("node_id").getAsString());
        for (JsonElement member : body.getAsJsonArray("node_ids")) {
            members.add(new Network.Name(member.getAsString()));
        }
        out = new Output(name.id());
        JsonObject answer = Output.body("init_ok");
        answer.addProperty("clock", "virtual");
        out.answer(init, answer);
    }

    private void start(long seed) {
        var disk = new Disk(folder);
        var builder = RaftNode.newBuilder()
                .setGroupId("hunt")
                .setConfig(CONFIG)
                .setExecutor(time)
                .setClock(time)
                .setRandom(new Random(seed))
                .setTransport(new Network(out))
                .setStateMachine(new Registers(out))
                .setStore(disk);
        disk.restore().ifPresentOrElse(
                builder::setRestoredState,
                () -> builder.setLocalEndpoint(name).setInitialGroupMembers(members));
        node = builder.build();
        node.start();
    }

    private void serve(JsonObject request, boolean onlyReads) {
        if (!name.equals(node.getTerm().getLeaderEndpoint())) {
            out.answer(request, Output.error(UNAVAILABLE));
            return;
        }
        String operation = request.get("body").toString();
        CompletableFuture<Ordered<JsonObject>> result = onlyReads
                ? node.query(operation, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty())
                : node.replicate(operation);
        // A write that fails may still be committed by a later leader.
        JsonObject failure = Output.error(onlyReads ? UNAVAILABLE : UNKNOWN);
        result.whenComplete((done, failed) -> out.answer(request, failed == null ? done.getResult() : failure));
    }
}
