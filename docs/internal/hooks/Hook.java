import com.google.gson.*;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.*;
import java.util.*;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Records a Raft for tracecheck. It needs Gson. Put your own package clause at the top.
 *
 * <pre>
 * var hook = new Hook("trace.ndjson", "a", "b", "c");  // once for each test, with the voters
 * var hook = Hook.forServer("traces", me, Map.of("voters", voters)); // or at each start, if a server is a process
 * hook.state(me, "role", "leader", "term", 2, "votedFor", "a", "commitIndex", 1, "log", entries);
 * var returned = hook.call(me, peer, request);         // before a call
 * returned.accept(reply);                              // after it, with null if it has failed
 * </pre>
 *
 * Write the state after every step, under the server's lock and before the step's messages can arrive. Never write it on a timer.
 * Record nothing of an instance that the test has killed. See tracecheck help recorders.
 */
public final class Hook {
    private static final Gson GSON = new GsonBuilder().serializeNulls()
        .registerTypeAdapter(Optional.class, Hook.<Optional<?>>as(value -> value.orElse(null)))
        .registerTypeAdapter(OptionalInt.class, Hook.<OptionalInt>as(value -> value.isPresent() ? value.getAsInt() : null))
        .registerTypeAdapter(OptionalLong.class, Hook.<OptionalLong>as(value -> value.isPresent() ? value.getAsLong() : null))
        .registerTypeAdapter(AtomicReference.class, Hook.<AtomicReference<?>>as(AtomicReference::get))
        .registerTypeHierarchyAdapter(Temporal.class, as(Object::toString))
        .registerTypeHierarchyAdapter(TemporalAmount.class, as(Object::toString))
        .create();
    private final OutputStream file;
    private final Map<Object, JsonObject> last = new HashMap<>(); // the last state of each server

    /** Begins a trace. The voters may be one collection. Without voters, it adds to a trace that another process has begun. */
    public Hook(String path, Object... voters) throws IOException {
        this(path, Map.of("voters", voters.length == 1 && GSON.toJsonTree(voters[0]).isJsonArray() ? voters[0] : voters));
    }

    /** Begins a trace whose header has "voters" and further keys, such as "profile". */
    public Hook(String path, Map<String, ?> keys) throws IOException {
        file = new FileOutputStream(path, true);
        JsonObject header = object("tracecheck", 1, "wholeRun", true);
        keys.forEach((key, value) -> header.add(key, GSON.toJsonTree(value)));
        if (!new JsonArray().equals(header.get("voters"))) {
            new FileOutputStream(path).close();
            file.write((header + "\n").getBytes(StandardCharsets.UTF_8));
        } else if (isTorn(path)) {
            file.write('\n');
        }
    }

    /** Opens the file of one server, and records a restart if that has lines. Each run needs an empty folder, and one machine's clock. */
    public static Hook forServer(String folder, Object server, Map<String, ?> keys) throws IOException {
        new File(folder).mkdirs();
        File own = new File(folder, server.toString().replaceAll("[^\\p{L}\\d.-]", "_") + ".ndjson");
        if (own.length() > 0) {
            Hook hook = new Hook(own.getPath());
            hook.restart(server);
            return hook;
        }
        Map<String, Object> header = new TreeMap<>(keys);
        header.putIfAbsent("conventions", Map.of("inOrder", true));
        return new Hook(own.getPath(), header);
    }

    /** Records the state of a server, unless it is unchanged. */
    public synchronized void state(Object server, Object... keysAndValues) {
        JsonObject line = object(keysAndValues);
        line.add("server", GSON.toJsonTree(server));
        if (line.has("role") && !line.get("role").toString().startsWith("\"")) {
            throw new IllegalArgumentException(
                "tracecheck: the role " + line.get("role") + " has no name; pass \"follower\", \"candidate\" or \"leader\", or an enum");
        }
        if (line.get("log") instanceof JsonObject) line.add("log", listEntries(line.getAsJsonObject("log")));
        if (!line.equals(last.put(server, line))) write(line);
    }

    /** Records that a server has started again. Its next state is the one that it has loaded from its disk. */
    public synchronized void restart(Object server) {
        last.remove(server);
        write(object("restart", server));
    }

    /** Takes a request before it is sent. Give the reply to the result, before the caller acts on it. */
    public Consumer<Object> call(Object from, Object to, Object request) { return call(from, to, request.getClass().getSimpleName(), request); }

    /** The same for a request whose class does not say what it is, such as a "PreVote" in the class of a vote. */
    public Consumer<Object> call(Object from, Object to, String name, Object request) {
        JsonObject line = message(from, to, name, request);
        return reply -> {
            line.add("reply", GSON.toJsonTree(reply));
            write(line);
        };
    }

    /** Records a request or a reply that is a message of its own, when it is sent. */
    public void send(Object from, Object to, Object body) { send(from, to, body.getClass().getSimpleName(), body); }

    public void send(Object from, Object to, String name, Object body) { write(message(from, to, name, body)); }

    public void applied(Object server, long index, Object command) {
        write(object("server", server, "applied", object("index", index, "entry", command)));
    }

    /** Reports whether a process was killed while it wrote the last line. */
    private static boolean isTorn(String path) throws IOException {
        if (new File(path).length() == 0) return false;
        try (var file = new RandomAccessFile(path, "r")) {
            file.seek(file.length() - 1);
            return file.read() != '\n';
        }
    }

    private static <T> JsonSerializer<T> as(Function<T, Object> convert) {
        return (value, type, context) -> context.serialize(convert.apply(value));
    }

    /** Turns a map from indexes to entries into a list. */
    private static JsonElement listEntries(JsonObject log) {
        var entries = new TreeMap<Long, JsonObject>();
        for (String index : log.keySet()) {
            if (!index.matches("\\d+")) throw new IllegalArgumentException("tracecheck: the log must be a list, or a map from indexes to entries");
            entries.put(Long.valueOf(index), log.getAsJsonObject(index));
        }
        entries.forEach((index, entry) -> entry.addProperty("index", index));
        return GSON.toJsonTree(entries.values());
    }

    private static JsonObject message(Object from, Object to, String name, Object body) {
        return object("from", from, "to", to, "call", name, "request", body);
    }

    private static JsonObject object(Object... keysAndValues) {
        JsonObject object = new JsonObject();
        for (int i = 0; i < keysAndValues.length; i += 2) object.add((String) keysAndValues[i], GSON.toJsonTree(keysAndValues[i + 1]));
        return object;
    }

    private synchronized void write(JsonObject line) {
        long time = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
        try {
            file.write(("{\"time\":" + time + "," + line.toString().substring(1) + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
