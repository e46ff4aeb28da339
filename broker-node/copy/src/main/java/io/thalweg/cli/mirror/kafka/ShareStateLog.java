package io.thalweg.cli.mirror.kafka;

import io.thalweg.broker.share.SavedState;
import io.thalweg.broker.share.StateCopies;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.codec.varint.Varints;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the finished records above the start offsets of share groups, in the topic of Kafka's share coordinator. The
 * admin API reports only their number, and its start offset usually precedes the last acknowledged batch. The topic's
 * format is internal to Kafka, so a result counts only if it has exactly that number of records. For one thread.
 */
final class ShareStateLog {
    static final String TOPIC = "__share_group_state";

    private static final int SNAPSHOT = 0;
    private static final int UPDATE = 1;
    /** Three epochs, the start offset and two timestamps. */
    private static final int SNAPSHOT_HEADER_BYTES = 36;
    /** Two epochs and the start offset. */
    private static final int UPDATE_HEADER_BYTES = 16;

    private static final int ACKNOWLEDGED = 2;
    private static final int ARCHIVED = 4;
    private static final int MAX_SPAN = 1 << 20;

    record Key(String group, UUID topicId, int partition) {}

    private record Progress(long start, long count, BitSet finished) {}

    private final Map<Key, Progress> wanted = new HashMap<>();

    /** @param count the number of finished records above the start offset, according to the admin API */
    void want(Key key, long start, long count) {
        wanted.put(key, new Progress(start, count, new BitSet()));
    }

    void accept(byte[] key, byte @Nullable [] value) {
        try {
            ByteBuffer in = ByteBuffer.wrap(key);
            int type = in.getShort();
            byte[] group = new byte[Short.toUnsignedInt(in.getShort())];
            in.get(group);
            Progress progress = wanted.get(new Key(
                    new String(group, StandardCharsets.UTF_8), new UUID(in.getLong(), in.getLong()), in.getInt()));
            if (progress != null && type != UPDATE) {
                progress.finished().clear();
            }
            if (progress != null && value != null) {
                read(type, ByteBuffer.wrap(value), progress);
            }
        } catch (BufferUnderflowException | IllegalArgumentException unknownFormat) {
            wanted.clear();
        }
    }

    private static void read(int type, ByteBuffer in, Progress progress) {
        require((type == SNAPSHOT || type == UPDATE) && in.getShort() == 0);
        in.position(in.position() + (type == SNAPSHOT ? SNAPSHOT_HEADER_BYTES : UPDATE_HEADER_BYTES));
        for (long left = Varints.read(in) - 1; left > 0; left--) {
            long from = Math.max(0, in.getLong() - progress.start());
            long to = Math.min(MAX_SPAN, in.getLong() + 1 - progress.start());
            int state = in.get();
            // The delivery count, and the number of tagged fields.
            require(in.getShort() >= 0 && in.get() == 0);
            if (from < to && (state == ACKNOWLEDGED || state == ARCHIVED)) {
                progress.finished().set((int) from, (int) to);
            }
        }
    }

    private static void require(boolean known) {
        if (!known) {
            throw new IllegalArgumentException("unknown format");
        }
    }

    Optional<QueueState> state(Key key, long nowMillis) {
        Progress progress = wanted.get(key);
        if (progress == null || progress.finished().cardinality() != progress.count()) {
            return Optional.empty();
        }
        SavedState state = StateCopies.withFinished(progress.start(), progress.finished(), nowMillis);
        return Optional.of(new QueueState(
                state.startOffset(),
                state.readPosition(),
                0,
                Base64.getEncoder().encodeToString(state.encode())));
    }
}
