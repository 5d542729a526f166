package hunt;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.microraft.statemachine.StateMachine;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The state machine: the registers that the hunt's clients use. An operation is the body of a client's request. */
final class Registers implements StateMachine {
    private static final int NO_VALUE = 20, OTHER_VALUE = 22;
    private static final String NEW_TERM = "{\"type\":\"new term\"}";

    private final Output out;
    private TreeMap<Long, Long> values = new TreeMap<>();

    Registers(Output out) {
        this.out = out;
    }

    @Override
    public Object runOperation(long index, Object operation) {
        JsonObject request = JsonParser.parseString((String) operation).getAsJsonObject();
        String type = request.get("type").getAsString();
        JsonObject result = operation.equals(NEW_TERM) ? null : perform(type, request);
        if (!type.equals("read")) { // a read has no entry
            out.applied(index, (String) operation, Integer.toHexString(values.toString().hashCode()));
        }
        return result;
    }

    private JsonObject perform(String type, JsonObject request) {
        long key = request.get("key").getAsLong();
        Long value = values.get(key);
        JsonObject success = Output.body(type + "_ok");
        if (type.equals("write")) {
            values.put(key, request.get("value").getAsLong());
        } else if (value == null) {
            return Output.error(NO_VALUE);
        } else if (type.equals("read")) {
            success.addProperty("value", value);
        } else if (value != request.get("from").getAsLong()) {
            return Output.error(OTHER_VALUE);
        } else {
            values.put(key, request.get("to").getAsLong());
        }
        return success;
    }

    @Override
    public Object getNewTermOperation() {
        return NEW_TERM;
    }

    @Override
    public void takeSnapshot(long index, Consumer<Object> chunks) {
        chunks.accept(new TreeMap<>(values));
    }

    @Override
    @SuppressWarnings("unchecked")
    public void installSnapshot(long index, List<Object> chunks) {
        values = new TreeMap<>((TreeMap<Long, Long>) chunks.get(0));
    }
}
