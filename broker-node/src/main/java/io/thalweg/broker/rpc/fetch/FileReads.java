package io.thalweg.broker.rpc.fetch;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.runtime.access.CommittedFiles;
import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.stream.FileBytes;
import io.thalweg.stream.FilePayload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one subscription that leave the batches in their files. An attempt that fails has cost an index lookup,
 * so each further failure in a row skips one more read. Used by the stream's working thread only.
 */
final class FileReads {
    static final int MAX_SKIPPED = 16;
    /** With its headers, the client's array for such a response still fits into two G1 regions. */
    static final int MAX_BYTES = (2 << 20) - (16 << 10);

    private final FetchParts parts;
    private int nextSkip;
    private int toSkip;

    /** The largest response since the last failure. */
    private int largestBytes;

    FileReads(FetchParts parts) {
        this.parts = parts;
    }

    /**
     * Returns the size for the next read. With {@code sendfile}, much of the cost is per response, so responses grow
     * while the reads succeed. The first one stays small, so that it arrives early, and is cheap if it fails.
     */
    int preferredBytes(int minBytes) {
        return (int) Math.max(minBytes, Math.min(MAX_BYTES, 4L * largestBytes));
    }

    /** Returns the next batches, or null if they must be read into memory. */
    @Nullable
    CommittedFiles open(FetchSubscription from, int maxBytes) {
        if (toSkip > 0) {
            toSkip--;
            return null;
        }
        CommittedFiles files = parts.partitions()
                .openFiles(from.partition(), from.offset(), from.positionEpoch(), maxBytes, from.mode());
        toSkip = files == null ? nextSkip : 0;
        nextSkip = files == null ? Math.min(MAX_SKIPPED, nextSkip + 1) : 0;
        largestBytes =
                files == null ? 0 : Math.max(largestBytes, files.batches().bytes());
        return files;
    }

    /** The response owns the files. */
    FetchAnswer response(int subscription, CommittedFiles files) {
        FetchEvent event = FetchEvent.newBuilder()
                .setSubscription(subscription)
                .setData(FetchAnswers.withoutBatches(files.positions()).toBuilder()
                        .setUnverified(true))
                .build();
        return new FetchAnswer(
                event, null, new FilePayload(new Bytes(files.batches()), parts.fileMoves(), parts.memory()));
    }

    private record Bytes(BatchFiles batches) implements FileBytes {
        @Override
        public int length() {
            return batches.bytes();
        }

        @Override
        public int transferTo(int position, WritableByteChannel socket) throws IOException {
            return batches.transferTo(position, length(), socket);
        }

        @Override
        public void read(int position, ByteBuffer target) throws IOException {
            batches.read(position, length(), target);
        }

        @Override
        public void close() {
            batches.close();
        }
    }
}
