package io.thalweg.broker.runtime.share;

import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordHeader;
import io.thalweg.broker.record.RedeliveryFilter;
import io.thalweg.broker.share.DyingRecord;
import io.thalweg.broker.share.ShareKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record that its group has given up. Its dead letter has the listener's {@code thalweg.dead.*} headers (see
 * docs/listener.md), and then Kafka's {@code __dlq.errors.*} headers. Readers take everything before the first of them
 * for the original headers.
 *
 * @param leaderEpoch of the record's batch
 * @param original null if the record cannot be read
 */
record DeadLetter(
        DyingRecord dying, long leaderEpoch, @Nullable PlainRecord original) {
    private static final String OURS = "thalweg.dead.";
    private static final String KAFKA = "__dlq.errors.";
    private static final int MAX_REFERENCE_KEY_BYTES = 128;

    /** Why the record was given up. The first two descriptions are Kafka's. */
    private enum Reason {
        REJECTED("rejected", "Offset rejected by client."),
        DELIVERY_LIMIT("delivery_limit", "Offset delivery count exceeded the threshold."),
        RETENTION("retention", "The retention of the record ends before it can be finished."),
        UNREADABLE("unreadable", "The batch of the record is damaged.");

        private final String code;
        private final String description;

        Reason(String code, String description) {
            this.code = code;
            this.description = description;
        }
    }

    /** What a dead letter contains besides its headers. */
    enum Form {
        /** The original key, value and headers. */
        COPY,
        /** Nothing, as in Kafka without {@code errors.deadletterqueue.copy.record.enable}. */
        BARE,
        /** A short key and an empty value, for a topic that has refused one of the other forms. */
        REFERENCE
    }

    private Reason reason() {
        if (original == null) {
            return Reason.UNREADABLE;
        }
        return switch (dying.reason()) {
            case REJECTED -> Reason.REJECTED;
            case DELIVERY_LIMIT -> Reason.DELIVERY_LIMIT;
            case DUE_AFTER_RETENTION -> Reason.RETENTION;
        };
    }

    /**
     * Returns {@link DeadLetterWriter.Letter#id}. A reset and a forced recovery let an offset fail again, so the id
     * depends on both epochs. Brokers of different releases must compute the same id.
     */
    long id(ShareKey source, long stateEpoch) {
        MessageDigest sha256 = sha256();
        update(sha256, utf8(source.group().value()));
        sha256.update(source.partition().topic().toBytes());
        sha256.update(utf8(source.partition().index() + "/" + stateEpoch + "/" + leaderEpoch));
        return (ByteBuffer.wrap(sha256.digest()).getLong() + dying.offset()) & ((1L << 62) - 1);
    }

    /** Hashes the content unless the form is a copy, so it runs on a reader thread. */
    PlainRecord toRecord(ShareKey source, String topic, Form form, long nowMillis) {
        PlainRecord content = original == null ? new PlainRecord(null, null, List.of(), nowMillis) : original;
        boolean copy = form == Form.COPY && original != null;
        List<RecordHeader> headers = new ArrayList<>();
        if (copy) {
            content.headers().stream()
                    .filter(header -> !header.name().equals(RedeliveryFilter.HEADER))
                    .forEach(headers::add);
        }
        String partition = Integer.toString(source.partition().index());
        String offset = Long.toString(dying.offset());
        Reason reason = reason();
        String text = dying.message().isEmpty() ? reason.description : dying.message();
        headers.add(header(OURS + "topic", topic));
        headers.add(header(OURS + "partition", partition));
        headers.add(header(OURS + "offset", offset));
        if (copy) {
            headers.add(header(OURS + "timestamp", Long.toString(content.createTimeMillis())));
        }
        headers.add(header(OURS + "group", source.group().value()));
        headers.add(header(OURS + "reason", reason.code));
        headers.add(header(OURS + "attempts", Integer.toString(dying.attempts())));
        headers.add(header(OURS + "exception", ""));
        headers.add(header(OURS + "message", text));
        headers.add(header(OURS + "cause", ""));
        headers.add(header(OURS + "trace", ""));
        if (!copy) {
            headers.add(header(OURS + "digest", digest(content)));
        }
        headers.add(header(KAFKA + "topic", topic));
        headers.add(header(KAFKA + "partition", partition));
        headers.add(header(KAFKA + "offset", offset));
        headers.add(header(KAFKA + "group", source.group().value()));
        headers.add(header(KAFKA + "delivery.count", Integer.toString(dying.deliveryCount())));
        headers.add(header(KAFKA + "message", text));
        if (form == Form.REFERENCE) {
            ByteBuffer key = content.key();
            boolean usable = key != null && key.remaining() <= MAX_REFERENCE_KEY_BYTES;
            return new PlainRecord(usable ? key : utf8(partition + ":" + offset), utf8(""), headers, nowMillis);
        }
        return new PlainRecord(copy ? content.key() : null, copy ? content.value() : null, headers, nowMillis);
    }

    /** SHA-256 of the key and the value, each after its length, which is -1 for null. The client computes the same. */
    private static String digest(PlainRecord record) {
        MessageDigest sha256 = sha256();
        update(sha256, record.key());
        update(sha256, record.value());
        return Base64.getEncoder().encodeToString(sha256.digest());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    private static void update(MessageDigest digest, @Nullable ByteBuffer bytes) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes == null ? -1 : bytes.remaining()));
        if (bytes != null) {
            digest.update(bytes.duplicate());
        }
    }

    private static RecordHeader header(String name, String value) {
        return new RecordHeader(name, utf8(value));
    }

    private static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
