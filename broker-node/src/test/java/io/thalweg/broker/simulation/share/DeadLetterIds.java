package io.thalweg.broker.simulation.share;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.broker.share.ShareKey;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The ids that the dead letters of one state epoch must have. All releases share the formula, and the oracle has its
 * own copy so that a fault in the broker's shows.
 */
record DeadLetterIds(long base) {
    static DeadLetterIds of(ShareKey key, long stateEpoch) {
        byte[] group = key.group().value().getBytes(UTF_8);
        try {
            var sha256 = MessageDigest.getInstance("SHA-256");
            sha256.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, group.length));
            sha256.update(group);
            sha256.update(key.partition().topic().toBytes());
            sha256.update((key.partition().index() + "/" + stateEpoch + "/" + ModelLog.LEADER_EPOCH).getBytes(UTF_8));
            return new DeadLetterIds(ByteBuffer.wrap(sha256.digest()).getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    long at(long offset) {
        return (base + offset) & ((1L << 62) - 1);
    }
}
