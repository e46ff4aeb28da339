package io.thalweg.broker.rpc.peer;

import com.google.protobuf.ByteString;
import io.thalweg.broker.rpc.SharedBytes;
import io.thalweg.proto.v1.LeaderMessage;
import io.thalweg.stream.LeasedMessage;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message from a leader.
 *
 * @param batches the batches of each {@code Data} of a push, in the same order
 * @param memory the pooled memory that holds those batches; null if they are on the heap
 */
record ReceivedMessage(
        LeaderMessage message,
        List<ByteBuffer> batches,
        @Nullable LeasedMessage memory) {
    /**
     * Returns a message on the heap. If it has batches of several partitions, each partition gets a copy, so that a
     * batch in a tail does not keep the whole message alive.
     */
    static ReceivedMessage onHeap(LeaderMessage message) {
        boolean copy = message.getPush().getDataCount() > 1;
        List<ByteBuffer> batches = message.getPush().getDataList().stream()
                .map(data -> buffer(data.getBatches(), copy))
                .toList();
        return new ReceivedMessage(message, batches, null);
    }

    private static ByteBuffer buffer(ByteString batches, boolean copy) {
        return copy ? ByteBuffer.wrap(batches.toByteArray()) : SharedBytes.buffer(batches);
    }

    /** Keeps the batches valid until the returned action runs. */
    Runnable retain() {
        if (memory == null) {
            return () -> {};
        }
        memory.retain();
        return memory::release;
    }
}
