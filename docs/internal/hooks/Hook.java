import com.google.gson.*;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.function.Consumer;

/**
 * Records a Raft for tracecheck. It needs Gson.
 *
 * <pre>
 * var hook = new Hook("trace.ndjson", "a", "b", "c");  // once for each test, with the voters
 * hook.state(me, "role", "leader", "term", 2, "votedFor", "a", "commitIndex", 1, "log", entries);
 * var returned = hook.call(me, peer, request);         // before a call
 * returned.accept(reply);                              // after it, with null if it has failed
 * </pre>
 *
 * Write the state after every step, under the server's lock and before the step's messages can arrive. Never write it on a timer.
 * Record nothing of an instance that the test has killed. See tracecheck help recorders.
 */
public final class Hook {
    private static final Gson GSON = new GsonBuilder().serializeNulls().create();
    private final OutputStream file;
    private final Map<Object, JsonObject> last = new HashMap<>(); // the last state of each server

    /** Begins a trace. Without voters, it adds to one that another process has begun. */
    public Hook(String path, Object... voters) throws IOException {
        file = new FileOutputStream(path, true);
        if (voters.length > 0) {
            new FileOutputStream(path).close();
            write(object("tracecheck", 1, "voters", voters, "wholeRun", true));
        }
    }

    /** Records the state of a server, unless it is unchanged. */
    public synchronized void state(Object server, Object... keysAndValues) {
        JsonObject line = object(keysAndValues);
        line.add("server", GSON.toJsonTree(server));
        if (!line.equals(last.put(server, line))) write(line);
    }

    /** Records that a server has started again. Its next state is the one that it has loaded from its disk. */
    public synchronized void restart(Object server) {
        last.remove(server);
        write(object("restart", server));
    }

    /** Takes a request before it is sent. Give the reply to the result, before the caller acts on it. */
    public Consumer<Object> call(Object from, Object to, Object request) {
        JsonObject line = message(from, to, request);
        return reply -> {
            line.add("reply", GSON.toJsonTree(reply));
            write(line);
        };
    }

    /** Records a request or a reply that is a message of its own, when it is sent. */
    public void send(Object from, Object to, Object body) { write(message(from, to, body)); }

    public void applied(Object server, long index, Object command) {
        write(object("server", server, "applied", object("index", index, "entry", command)));
    }

    private static JsonObject message(Object from, Object to, Object body) {
        return object("from", from, "to", to, "call", body.getClass().getSimpleName(), "request", body);
    }

    private static JsonObject object(Object... keysAndValues) {
        JsonObject object = new JsonObject();
        for (int i = 0; i < keysAndValues.length; i += 2) object.add((String) keysAndValues[i], GSON.toJsonTree(keysAndValues[i + 1]));
        return object;
    }

    private synchronized void write(JsonObject line) {
        try {
            file.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
