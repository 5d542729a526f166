package hunt;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.util.Map;

/** The lines that a server prints for the hunt. Nothing in it depends on the library. */
final class Output {
    private static final Gson GSON = new Gson();

    private final StringBuilder lines = new StringBuilder();
    private final String name;

    Output(String name) {
        this.name = name;
    }

    static JsonObject body(String type) {
        var body = new JsonObject();
        body.addProperty("type", type);
        return body;
    }

    static JsonObject error(int code) {
        JsonObject body = body("error");
        body.addProperty("code", code);
        return body;
    }

    void send(String to, JsonObject body) {
        print(Map.of("src", name, "dest", to, "body", body));
    }

    void answer(JsonObject request, JsonObject body) {
        body.add("in_reply_to", request.getAsJsonObject("body").get("msg_id"));
        send(request.get("src").getAsString(), body);
    }

    /** Lets the hunt compare the replicas. */
    void applied(long index, String entry, String state) {
        var applied = new JsonObject();
        applied.addProperty("index", index);
        applied.addProperty("entry", entry);
        applied.addProperty("state", state);
        print(Map.of("applied", applied));
    }

    /** Ends the work on one line, and asks for a tick at some time in microseconds. */
    void idle(long until) {
        print(Map.of("idle", until));
    }

    /** Returns what was printed since the last call. */
    String take() {
        String taken = lines.toString();
        lines.setLength(0);
        return taken;
    }

    private void print(Object line) {
        lines.append(GSON.toJson(line)).append('\n');
    }
}
