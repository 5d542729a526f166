package hunt;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Base64;

/**
 * The transport. A message travels whole in the key "wire". The hunt reads only the other keys, which are the message's numbers and
 * flags under the library's own names.
 */
final class Network implements Transport {
    record Name(String id) implements RaftEndpoint, Serializable {
        @Override
        public Object getId() {
            return id;
        }
    }

    private final Output out;

    Network(Output out) {
        this.out = out;
    }

    static RaftMessage unpack(JsonObject body) {
        return (RaftMessage) Bytes.toObject(Base64.getDecoder().decode(body.get("wire").getAsString()));
    }

    @Override
    public void send(RaftEndpoint to, RaftMessage message) {
        JsonObject body = Output.body(message.getClass().getSimpleName().replaceAll("Default|OrBuilder", ""));
        addScalars(body, message);
        if (message instanceof AppendEntriesRequest request) {
            var entries = new JsonArray();
            for (LogEntry entry : request.getLogEntries()) {
                var position = new JsonObject();
                position.addProperty("index", entry.getIndex());
                position.addProperty("term", entry.getTerm());
                entries.add(position);
            }
            body.add("logEntries", entries);
        }
        if (message instanceof AppendEntriesSuccessResponse response) {
            // In spite of its name, this is where the request ends. Under the paper's name, the hunt can hold the follower to it.
            body.addProperty("matchIndex", response.getLastLogIndex());
        }
        body.addProperty("wire", Base64.getEncoder().encodeToString(Bytes.of(message)));
        out.send((String) to.getId(), body);
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
        return true;
    }

    private static void addScalars(JsonObject body, RaftMessage message) {
        for (Field field : message.getClass().getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers()) || !field.getType().isPrimitive()) {
                continue;
            }
            field.setAccessible(true);
            try {
                if (field.getType() == boolean.class) {
                    body.addProperty(field.getName(), field.getBoolean(message));
                } else {
                    body.addProperty(field.getName(), field.getLong(message));
                }
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
