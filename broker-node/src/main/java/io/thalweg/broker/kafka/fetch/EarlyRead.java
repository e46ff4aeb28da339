package io.thalweg.broker.kafka.fetch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.rpc.fetch.ReadMemory;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.metadata.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One read of a partition, made before a client asks for it. Thread-safe; a call may wait for the disk. */
final class EarlyRead {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyRead.class);

    /** What a client is expected to ask for next. */
    record Range(PartitionId partition, long offset, int maxBytes, ReadMode mode) {}

    /** Reads as {@code PartitionAccess.read} does. */
    @FunctionalInterface
    interface Disk {
        Outcome<CommittedBatches> read(Range range, IntFunction<ByteBuffer> memory);
    }

    private final Range range;
    private final Consumer<EarlyRead> onClosed;

    @GuardedBy("this")
    private final ReadMemory memory;

    @GuardedBy("this")
    private @Nullable CommittedBatches batches;

    @GuardedBy("this")
    private boolean closed;

    /** @param onClosed runs once, when the memory is free or has another owner */
    EarlyRead(Range range, ReadMemory memory, Consumer<EarlyRead> onClosed) {
        this.range = range;
        this.memory = memory;
        this.onClosed = onClosed;
    }

    /** Does nothing if the client was faster. A failure is dropped: the client's own read meets it again. */
    synchronized void run(Disk disk) {
        if (closed) {
            return;
        }
        try {
            Outcome<CommittedBatches> outcome = disk.read(range, memory);
            // A batch that is larger than the range has no room.
            if (outcome instanceof Outcome.Found<CommittedBatches> found
                    && found.value().bytes() <= range.maxBytes()) {
                batches = found.value();
                return;
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.debug("Reading ahead in {} failed.", range.partition(), e);
        }
        close();
    }

    /**
     * Closes this read, and hands its batches over if they are what a read would give now.
     *
     * @param wanted its {@code maxBytes} is what the answer has room for
     * @param owner gets the memory of the batches
     * @return null if the caller must read
     */
    synchronized @Nullable CommittedBatches take(Range wanted, long leaderEpoch, ReadMemory owner) {
        CommittedBatches read = batches;
        // A read that has reached the end of the log lacks what was committed since.
        boolean fits = read != null
                && wanted.offset() == range.offset()
                && wanted.mode() == range.mode()
                && read.bytes() <= wanted.maxBytes()
                && read.leaderEpoch() == leaderEpoch
                && read.nextOffset() < (range.mode().committed() ? read.lastStableOffset() : read.highWatermark());
        if (fits) {
            owner.adopt(memory);
        }
        close();
        return fits ? read : null;
    }

    /** Repeatable. */
    synchronized void close() {
        if (!closed) {
            closed = true;
            batches = null;
            memory.close();
            onClosed.accept(this);
        }
    }
}
