package hunt;

import io.microraft.executor.RaftNodeExecutor;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/** The node's clock and executor. It has no thread, and moves only when the hunt says what time it is, so every run can be replayed. */
final class VirtualTime extends Clock implements RaftNodeExecutor {
    /** The library takes a timestamp of 0 for "never", so the clock begins later. */
    private static final long START_MILLIS = 1_000_000_000L;

    private record Task(long due, long order, Runnable work) { }

    private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::due).thenComparingLong(Task::order));
    private long now; // in microseconds
    private long scheduled;

    void set(long micros) {
        now = micros;
    }

    void runDueTasks() {
        while (!tasks.isEmpty() && tasks.peek().due() <= now) {
            tasks.poll().work().run();
        }
    }

    long nextTask() {
        return tasks.isEmpty() ? Long.MAX_VALUE : tasks.peek().due();
    }

    @Override
    public void schedule(Runnable work, long delay, TimeUnit unit) {
        tasks.add(new Task(now + unit.toMicros(delay), scheduled++, work));
    }

    @Override
    public void submit(Runnable work) {
        schedule(work, 0, TimeUnit.SECONDS);
    }

    @Override
    public void execute(Runnable work) {
        submit(work);
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(START_MILLIS + now / 1000);
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        return this;
    }
}
