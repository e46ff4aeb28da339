package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.rpc.fetch.ReadMemory;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.stream.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the next answer of a connection that is behind, while its client works on the last one. Kafka's consumers ask
 * again only when they have used up what they got, and would then wait for the disk and the checksums. Thread-safe.
 */
final class ReadAhead {
    /** What all connections of a port may have read ahead. */
    private static final int MOST_BYTES = 16 << 20;

    /** A client that asks again within this time gains from reading ahead. A slower one would only hold memory. */
    static final long PROMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** What nobody has asked for after this time is dropped. */
    private static final long KEPT_MILLIS = 1_000;

    /**
     * What the connections of a port share.
     *
     * @param readers threads that may wait for the disk
     * @param later runs a task on such a thread after {@link #KEPT_MILLIS}
     * @param room a permit for each byte
     */
    record Shared(
            EarlyRead.Disk disk,
            Payload.Source memory,
            Executor readers,
            Executor later,
            LongSupplier nanos,
            Semaphore room) {
        static Shared of(KafkaParts parts) {
            return new Shared(
                    (range, memory) -> parts.partitions()
                            .read(
                                    range.partition(),
                                    range.offset(),
                                    OptionalLong.empty(),
                                    range.maxBytes(),
                                    memory,
                                    range.mode()),
                    parts.data().memory(),
                    parts.readers(),
                    task -> parts.timer()
                            .schedule(() -> parts.readers().execute(task), KEPT_MILLIS, TimeUnit.MILLISECONDS),
                    parts.nanos(),
                    new Semaphore(MOST_BYTES));
        }
    }

    private final Shared shared;
    private final Map<PartitionId, EarlyRead> reads = new ConcurrentHashMap<>();

    private volatile long answeredNanos;
    private volatile boolean prompt;

    ReadAhead(Shared shared) {
        this.shared = shared;
        this.answeredNanos = shared.nanos().getAsLong() - PROMPT_NANOS;
    }

    /** The client has sent a Fetch. */
    void onAsked() {
        prompt = shared.nanos().getAsLong() - answeredNanos < PROMPT_NANOS;
    }

    /** The answer has left. Begins the reads that are expected next, as far as there is room; does not block. */
    void onAnswered(List<EarlyRead.Range> expected) {
        answeredNanos = shared.nanos().getAsLong();
        if (!prompt) {
            return;
        }
        List<EarlyRead> begun = new ArrayList<>();
        for (EarlyRead.Range range : expected) {
            if (!reads.containsKey(range.partition()) && shared.room().tryAcquire(range.maxBytes())) {
                begun.add(begin(range));
            }
        }
        if (begun.isEmpty()) {
            return;
        }
        try {
            shared.later().execute(() -> begun.forEach(EarlyRead::close));
            shared.readers().execute(() -> begun.forEach(read -> read.run(shared.disk())));
        } catch (RejectedExecutionException e) {
            // The broker stops. None of them has run, so none waits.
            begun.forEach(EarlyRead::close);
        }
    }

    private EarlyRead begin(EarlyRead.Range range) {
        EarlyRead read = new EarlyRead(range, new ReadMemory(shared.memory()), closed -> {
            reads.remove(range.partition(), closed);
            shared.room().release(range.maxBytes());
        });
        reads.put(range.partition(), read);
        return read;
    }

    /**
     * The wanted batches, if they were read ahead in that epoch and fit. Waits for a running read.
     *
     * @param owner gets their memory
     */
    @Nullable
    CommittedBatches take(EarlyRead.Range wanted, long leaderEpoch, ReadMemory owner) {
        EarlyRead read = reads.get(wanted.partition());
        return read == null ? null : read.take(wanted, leaderEpoch, owner);
    }
}
