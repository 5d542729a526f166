package hunt;

import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The store. Changes stay in memory until the library flushes them, so a kill loses what a loss of power would. That is why
 * --durable is enough here; --power-loss could not see the files of a JVM that the hunt has not started.
 */
final class Disk implements RaftStore {
    private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

    private static final class State implements Serializable {
        RaftEndpointPersistentState endpoint;
        RaftGroupMembersView firstMembers;
        RaftTermPersistentState term = MODELS.createRaftTermPersistentStateBuilder().setTerm(0).build();
        final TreeMap<Long, LogEntry> log = new TreeMap<>();
        final TreeMap<Long, SnapshotChunk> snapshots = new TreeMap<>(); // each has one chunk
    }

    private final Path file;
    private State state = new State();

    Disk(Path folder) {
        file = folder.resolve("state");
    }

    /** Returns what an earlier life of this server has flushed. */
    Optional<RestoredRaftState> restore() {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            state = (State) Bytes.toObject(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        SnapshotEntry snapshot = state.snapshots.isEmpty() ? null : snapshotOf(state.snapshots.lastEntry().getValue());
        long covered = snapshot == null ? 0 : snapshot.getIndex();
        var entries = new ArrayList<>(state.log.tailMap(covered, false).values());
        return Optional.of(new RestoredRaftState(state.endpoint, state.firstMembers, state.term, snapshot, entries));
    }

    private static SnapshotEntry snapshotOf(SnapshotChunk chunk) {
        return MODELS.createSnapshotEntryBuilder()
                .setIndex(chunk.getIndex())
                .setTerm(chunk.getTerm())
                .setGroupMembersView(chunk.getGroupMembersView())
                .setSnapshotChunks(List.of(chunk))
                .build();
    }

    @Override
    public void flush() throws IOException {
        Path next = Files.write(file.resolveSibling("state.new"), Bytes.of(state));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState endpoint) throws IOException {
        state.endpoint = endpoint;
        flush();
    }

    @Override
    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) throws IOException {
        state.firstMembers = members;
        flush();
    }

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState term) throws IOException {
        state.term = term;
        flush();
    }

    @Override
    public void persistLogEntries(List<LogEntry> entries) {
        entries.forEach(entry -> state.log.put(entry.getIndex(), entry));
    }

    @Override
    public void persistSnapshotChunk(SnapshotChunk chunk) {
        state.snapshots.put(chunk.getIndex(), chunk);
    }

    @Override
    public void truncateLogEntriesFrom(long index) {
        state.log.tailMap(index, true).clear();
    }

    @Override
    public void truncateLogEntriesUntil(long index) {
        state.log.headMap(index, true).clear();
        state.snapshots.headMap(index, false).clear();
    }

    @Override
    public void deleteSnapshotChunks(long index, int count) {
        state.snapshots.remove(index);
    }
}
