package io.thalweg.broker.security.audit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes events as JSON lines, on a thread that serves nobody. When the queue is full, events are dropped and counted:
 * a log that stands still must not stop the broker.
 *
 * <p>Every change that was made has its line. Of all other events the first is written at once and its repetitions as
 * one line at {@link #endPeriod}. A period has room for a bounded number of different ones, and they get only half of
 * the queue, so no flood of refusals pushes a change out. Thread-safe.
 *
 * <p>{@linkplain #recordFrequent Frequent changes} are the exception. The first few of a period by one actor on one
 * resource have their lines, and the rest become one line with the details of the last.
 */
public final class JsonAuditLog implements AuditLog {
    static final int MOST_QUEUED = 10_000;

    /** Different events of a period that are told in full. As many again are told by actor, the rest by outcome. */
    static final int MOST_DISTINCT = 1_000;

    /** Lines per period for the frequent changes of one actor, action and resource. */
    static final int MAX_FREQUENT_LINES = 10;

    private static final String MANY = "*";

    private record Line(AuditEvent event, long timeMillis, long count) {}

    private final int broker;
    private final LongSupplier wallMillis;
    private final Executor writer;
    private final Consumer<String> sink;
    private final LongAdder dropped = new LongAdder();
    private final Object lock = new Object();

    @GuardedBy("lock")
    private final Queue<Line> queue = new ArrayDeque<>();

    @GuardedBy("lock")
    private final Map<AuditEvent, Long> repetitions = new LinkedHashMap<>();

    /** By the event without its details: the last one, and how many the period has had. */
    @GuardedBy("lock")
    private final Map<AuditEvent, Line> frequent = new LinkedHashMap<>();

    @GuardedBy("lock")
    private boolean writing;

    /**
     * @param writer runs the sink, one task at a time
     * @param sink takes a line without its end; may block, must not throw
     */
    public JsonAuditLog(int broker, LongSupplier wallMillis, Executor writer, Consumer<String> sink) {
        this.broker = broker;
        this.wallMillis = wallMillis;
        this.writer = writer;
        this.sink = sink;
    }

    @Override
    public void record(AuditEvent event) {
        long now = wallMillis.getAsLong();
        synchronized (lock) {
            if (event.outcome() == AuditEvent.Outcome.DONE) {
                enqueue(new Line(event, now, 1), MOST_QUEUED);
            } else {
                sum(summedAs(event), now);
            }
        }
        startWriter();
    }

    @Override
    public void recordFrequent(AuditEvent event) {
        long now = wallMillis.getAsLong();
        AuditEvent kind = new AuditEvent(event.actor(), event.action(), event.resource(), event.outcome(), "", 0);
        synchronized (lock) {
            Line before = frequent.get(kind);
            if (before == null && frequent.size() >= MOST_DISTINCT) {
                sum(summedAs(kind), now);
            } else {
                long count = before == null ? 1 : before.count() + 1;
                frequent.put(kind, new Line(event, now, count));
                if (count <= MAX_FREQUENT_LINES) {
                    enqueue(new Line(event, now, 1), MOST_QUEUED / 2);
                }
            }
        }
        startWriter();
    }

    @GuardedBy("lock")
    private void sum(AuditEvent event, long nowMillis) {
        if (repetitions.merge(event, 0L, (before, first) -> before + 1) == 0) {
            enqueue(new Line(event, nowMillis, 1), MOST_QUEUED / 2);
        }
    }

    @GuardedBy("lock")
    private AuditEvent summedAs(AuditEvent event) {
        if (repetitions.size() < MOST_DISTINCT || repetitions.containsKey(event)) {
            return event;
        }
        AuditEvent ofActor = new AuditEvent(event.actor(), MANY, MANY, event.outcome(), "", 0);
        return repetitions.size() < 2 * MOST_DISTINCT || repetitions.containsKey(ofActor)
                ? ofActor
                : new AuditEvent(new Actor(MANY, MANY, MANY), MANY, MANY, event.outcome(), "", 0);
    }

    @GuardedBy("lock")
    private void enqueue(Line line, int mostQueued) {
        if (queue.size() < mostQueued) {
            queue.add(line);
        } else {
            dropped.add(line.count());
        }
    }

    /** Writes the sums of what was repeated, and begins to count anew. To be called once a minute, and at the end. */
    public void endPeriod() {
        long now = wallMillis.getAsLong();
        synchronized (lock) {
            for (Map.Entry<AuditEvent, Long> repeated : repetitions.entrySet()) {
                if (repeated.getValue() > 0) {
                    enqueue(new Line(repeated.getKey(), now, repeated.getValue()), MOST_QUEUED / 2);
                }
            }
            repetitions.clear();
            for (Line last : frequent.values()) {
                if (last.count() > MAX_FREQUENT_LINES) {
                    enqueue(
                            new Line(last.event(), last.timeMillis(), last.count() - MAX_FREQUENT_LINES),
                            MOST_QUEUED / 2);
                }
            }
            frequent.clear();
        }
        startWriter();
    }

    /** How many events found no room in the queue. */
    public long dropped() {
        return dropped.sum();
    }

    private void startWriter() {
        synchronized (lock) {
            if (writing || queue.isEmpty()) {
                return;
            }
            writing = true;
        }
        try {
            writer.execute(this::writeAll);
        } catch (RejectedExecutionException stopped) {
            // The broker has stopped, so nobody is kept waiting.
            writeAll();
        }
    }

    private void writeAll() {
        for (Line line = next(); line != null; line = next()) {
            sink.accept(json(line));
        }
    }

    private @Nullable Line next() {
        synchronized (lock) {
            writing = !queue.isEmpty();
            return queue.poll();
        }
    }

    private String json(Line line) {
        AuditEvent event = line.event();
        return LogText.jsonObject(true, json -> {
            json.writeStringProperty("log", "thalweg.audit")
                    .writeStringProperty(
                            "time", Instant.ofEpochMilli(line.timeMillis()).toString())
                    .writeNumberProperty("broker", broker)
                    .writeStringProperty("user", event.actor().user());
            if (!event.actor().decidingRoles().isEmpty()) {
                json.writeArrayPropertyStart("roles");
                event.actor().decidingRoles().forEach(json::writeString);
                json.writeEndArray();
            }
            json.writeStringProperty("credential", event.actor().credential())
                    .writeStringProperty("address", event.actor().address())
                    .writeStringProperty("action", event.action())
                    .writeStringProperty("resource", event.resource())
                    .writeStringProperty(
                            "outcome",
                            event.outcome().name().toLowerCase(Locale.ROOT).replace('_', '-'))
                    .writeStringProperty("detail", event.detail())
                    .writeNumberProperty("index", event.index())
                    .writeNumberProperty("count", line.count());
        });
    }
}
