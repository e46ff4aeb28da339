package io.thalweg.cli.mirror.kafka;

import io.thalweg.cli.copy.SchemaSource;
import io.thalweg.cli.copy.TargetSchemas;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the target's schemas like those of another registry. It polls, and it also copies at once when a record has a
 * new id, so that a consumer in the target finds the schema of every record. For one thread.
 */
final class RegistryMirror {

    private static final Duration MIN_POLL_INTERVAL = Duration.ofSeconds(10);

    /** Records wait during a poll, so the interval is at least this multiple of a poll's duration. */
    private static final int POLL_INTERVAL_FACTOR = 10;

    /** Other data can start with a zero byte too, so only this many ids after the highest one are looked up. */
    private static final int MAX_ID_DISTANCE = 1_000;

    private final RegistryReader source;
    private final TargetSchemas target;
    private final Set<Integer> unknownIds = new HashSet<>();
    private int highestId;
    private long nextPollNanos;

    RegistryMirror(RegistryReader source, TargetSchemas target) {
        this.source = source;
        this.target = target;
    }

    /** Copies every schema that was registered before this call. */
    void copy() {
        long began = System.nanoTime();
        try {
            SchemaSource.Part registry = source.read();
            target.copy(parts -> parts.accept(registry));
            highestId = Math.max(highestId, registry.highestId());
            unknownIds.removeIf(id -> id <= highestId);
        } finally {
            long now = System.nanoTime();
            nextPollNanos = now + Math.max(MIN_POLL_INTERVAL.toNanos(), POLL_INTERVAL_FACTOR * (now - began));
        }
    }

    void poll() {
        if (System.nanoTime() - nextPollNanos >= 0) {
            copy();
            target.keepImporting();
        }
    }

    /** Copies the schema of a key or value, if that schema is new. */
    void cover(byte @Nullable [] data) {
        if (data == null || data.length <= Integer.BYTES || data[0] != 0) {
            return;
        }
        int id = ByteBuffer.wrap(data).getInt(1);
        if (id <= highestId || id - highestId > MAX_ID_DISTANCE || unknownIds.contains(id)) {
            return;
        }
        if (source.hasId(id)) {
            copy();
            if (id > highestId) {
                source.forgetVersions();
                copy();
            }
            highestId = Math.max(highestId, id);
        } else {
            unknownIds.add(id);
        }
    }

    void endImport() {
        target.endImport();
    }
}
