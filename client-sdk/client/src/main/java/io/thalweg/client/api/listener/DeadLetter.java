package io.thalweg.client.api.listener;

import io.thalweg.client.api.Header;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.ConsumerSettings;
import io.thalweg.client.api.producer.ProducerRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A record that a listener could not process, as stored in the dead-letter topic. It has the original key, value and
 * headers, followed by headers that describe its origin and the failure. The names of these headers start with
 * {@code thalweg.dead.} and are stable, and their values are UTF-8 text. Immutable.
 */
public final class DeadLetter {
    /** The handler threw an exception, and no retries remained. */
    public static final String HANDLER = "handler";
    /** The key or the value could not be deserialized. */
    public static final String DESERIALIZATION = "deserialization";
    /** A record that the handler sent was invalid: too large, not serializable, or otherwise rejected. */
    public static final String OUTPUT = "output";

    /** A worker of a queue gave the record up without further attempts. */
    public static final String REJECTED = "rejected";

    /** The record reached the delivery limit of its queue. */
    public static final String DELIVERY_LIMIT = "delivery_limit";

    private static final String PREFIX = "thalweg.dead.";
    private static final String REDELIVERY = ConsumerSettings.REDELIVERY;
    private static final String DIGEST = PREFIX + "digest";
    private static final int MAX_MESSAGE_CHARS = 1_000;
    private static final int MAX_SHORT_MESSAGE_CHARS = 120;
    private static final int MAX_TRACE_CHARS = 8_000;
    private static final int MAX_REFERENCE_KEY_BYTES = 128;

    private final ConsumerRecord<byte[], byte[]> stored;
    private final TopicPartition source;
    private final long sourceOffset;
    private final long sourceTimestamp;
    private final int attempts;

    private DeadLetter(ConsumerRecord<byte[], byte[]> stored) {
        this.stored = stored;
        source = new TopicPartition(text("topic"), Integer.parseInt(text("partition")));
        sourceOffset = Long.parseLong(text("offset"));
        sourceTimestamp = isReference() ? ProducerRecord.NOW : Long.parseLong(text("timestamp"));
        attempts = Integer.parseInt(text("attempts"));
    }

    /** Reads a record of a dead-letter topic; empty if it lacks the headers of a dead letter. */
    public static Optional<DeadLetter> read(ConsumerRecord<byte[], byte[]> stored) {
        try {
            return Optional.of(new DeadLetter(stored))
                    .filter(letter ->
                            !letter.source.topic().isEmpty() && !letter.group().isEmpty());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** The dead letter for a record that has failed, ready to be sent to the dead-letter topic. */
    public static ProducerRecord<byte[], byte[]> write(
            String topic,
            ConsumerRecord<byte[], byte[]> failed,
            String group,
            String reason,
            int attempts,
            Throwable cause) {
        return ProducerRecord.of(topic, failed.key(), failed.value())
                .headers(withoutRedelivery(failed.headers()))
                .header(PREFIX + "topic", failed.topic())
                .header(PREFIX + "partition", Integer.toString(failed.partition()))
                .header(PREFIX + "offset", Long.toString(failed.offset()))
                .header(PREFIX + "timestamp", Long.toString(failed.timestamp()))
                .header(PREFIX + "group", group)
                .header(PREFIX + "reason", reason)
                .header(PREFIX + "attempts", Integer.toString(attempts))
                .header(PREFIX + "exception", cause.getClass().getName())
                .header(PREFIX + "message", FailureText.truncate(FailureText.message(cause), MAX_MESSAGE_CHARS))
                .header(PREFIX + "cause", FailureText.truncate(FailureText.rootCause(cause), MAX_MESSAGE_CHARS))
                .header(PREFIX + "trace", FailureText.trace(cause, MAX_TRACE_CHARS));
    }

    /**
     * Returns a smaller form of a dead letter from {@link #write} that the topic has rejected. The first call removes
     * the stack trace and shortens the messages. The second call makes it a {@linkplain #isReference reference}, which
     * always has a key. Empty if the dead letter is already a reference.
     */
    public static Optional<ProducerRecord<byte[], byte[]>> shrink(ProducerRecord<byte[], byte[]> letter) {
        List<Header> headers = letter.headers().asList();
        int first = firstOwnHeader(letter.headers());
        Headers own = Headers.of(headers.subList(first, headers.size()));
        if (own.last(DIGEST) != null) {
            return Optional.empty();
        }
        if (!text(own, "trace").isEmpty()) {
            List<Header> all = new ArrayList<>(headers.subList(0, first));
            own.forEach(header -> all.add(shortened(header)));
            return Optional.of(letter.headers(Headers.of(all)));
        }
        byte[] key = letter.key();
        if (key == null || key.length > MAX_REFERENCE_KEY_BYTES) {
            key = (text(own, "partition") + ":" + text(own, "offset")).getBytes(StandardCharsets.UTF_8);
        }
        return Optional.of(ProducerRecord.of(letter.topic(), key, new byte[0])
                .headers(own.without(PREFIX + "timestamp").with(DIGEST, digest(letter.key(), letter.value()))));
    }

    private static Header shortened(Header header) {
        int maxChars = switch (header.name()) {
            case PREFIX + "trace" -> 0;
            case PREFIX + "message", PREFIX + "cause" -> MAX_SHORT_MESSAGE_CHARS;
            default -> Integer.MAX_VALUE;
        };
        return new Header(
                header.name(),
                FailureText.truncate(header.lenientText(), maxChars).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns whether the record is a {@link #redelivery()} addressed to its original topic. */
    public static boolean isRedelivery(ProducerRecord<?, ?> record) {
        Header mark = record.headers().last(REDELIVERY);
        return mark != null && mark.lenientText().startsWith(record.topic() + "/");
    }

    /** Returns whether the record is a redelivery for a different group, which this group should skip. */
    public static boolean isForOtherGroup(ConsumerRecord<?, ?> record, String group) {
        return ConsumerSettings.isForOtherGroup(record.topic(), record.headers(), group);
    }

    /** Returns the headers without the {@link #redelivery()} marker. */
    public static Headers withoutRedelivery(Headers headers) {
        return headers.last(REDELIVERY) == null
                ? headers
                : Headers.of(headers.asList().stream()
                        .filter(header -> !header.name().equals(REDELIVERY))
                        .toList());
    }

    /**
     * The letter's content for the partition that its headers name, marked so that other groups skip it.
     * Anyone who may write to the dead-letter topic can forge those headers: check {@link #source()} first, or use
     * {@link #redelivery(ConsumerRecord)}. Producers reject a redelivery to a compacted or indexed topic.
     *
     * @throws IllegalStateException if the letter is a {@linkplain #isReference reference}
     */
    public ProducerRecord<byte[], byte[]> redelivery() {
        if (isReference()) {
            throw new IllegalStateException("the dead letter only refers to offset " + sourceOffset + " of " + source
                    + "; read that record and pass it to redelivery(original)");
        }
        return marked(stored, headers(), sourceTimestamp);
    }

    /**
     * The original record for its own partition, marked so that other groups skip it.
     *
     * @param original the record at {@link #sourceOffset()} of {@link #source()}
     * @throws IllegalArgumentException if the letter was not {@linkplain #isLetterOf made of} that record
     */
    public ProducerRecord<byte[], byte[]> redelivery(ConsumerRecord<byte[], byte[]> original) {
        if (!isLetterOf(original)) {
            throw new IllegalArgumentException("the dead letter was not created from the record at offset "
                    + original.offset() + " of " + original.topicPartition());
        }
        return marked(original, withoutRedelivery(original.headers()), original.timestamp());
    }

    private ProducerRecord<byte[], byte[]> marked(ConsumerRecord<byte[], byte[]> content, Headers headers, long time) {
        return ProducerRecord.of(source.topic(), content.key(), content.value())
                .toPartition(source.partition())
                .createdAt(Instant.ofEpochMilli(time))
                .headers(headers)
                .header(REDELIVERY, source.topic() + "/" + group());
    }

    /** Whether the record has the position, key and value that the letter states. */
    public boolean isLetterOf(ConsumerRecord<byte[], byte[]> record) {
        if (!record.topicPartition().equals(source) || record.offset() != sourceOffset) {
            return false;
        }
        return isReference()
                ? ownText("digest").equals(digest(record.key(), record.value()))
                : Arrays.equals(record.key(), stored.key()) && Arrays.equals(record.value(), stored.value());
    }

    /**
     * Whether the letter only refers to the original record, because the dead-letter topic rejected a copy. It has an
     * empty value and no original headers. A missing key or one of more than 128 bytes is replaced by
     * {@code PARTITION:OFFSET}.
     */
    public boolean isReference() {
        return !ownText("digest").isEmpty();
    }

    /** Returns the record in the dead-letter topic. It has the original key and value unless it is a reference. */
    public ConsumerRecord<byte[], byte[]> stored() {
        return stored;
    }

    /** The original headers. */
    public Headers headers() {
        return Headers.of(stored.headers().asList().subList(0, firstOwnHeader(stored.headers())));
    }

    public TopicPartition source() {
        return source;
    }

    public long sourceOffset() {
        return sourceOffset;
    }

    /** Returns the group that failed to process the record. */
    public String group() {
        return text("group");
    }

    public Instant failedAt() {
        return Instant.ofEpochMilli(stored.timestamp());
    }

    /**
     * {@link #HANDLER}, {@link #DESERIALIZATION} or {@link #OUTPUT}. A queue has other reasons, such as
     * {@link #REJECTED} and {@link #DELIVERY_LIMIT}. Later versions may add reasons.
     */
    public String reason() {
        return text("reason");
    }

    public int attempts() {
        return attempts;
    }

    /** Class name of the last exception. */
    public String exception() {
        return text("exception");
    }

    /** Returns the message of the last exception, truncated to 1,000 characters. */
    public String message() {
        return text("message");
    }

    /**
     * Returns the class name and message of the root cause, truncated to 1,000 characters. Empty if there is no cause.
     */
    public String cause() {
        return ownText("cause");
    }

    /**
     * Returns the stack trace, truncated to 8,000 characters. Empty if it would have made the dead letter too large.
     */
    public String trace() {
        return text("trace");
    }

    private String text(String name) {
        return text(stored.headers(), name);
    }

    /** For headers that not every letter has: the original record may be a dead letter itself. */
    private String ownText(String name) {
        List<Header> all = stored.headers().asList();
        return text(Headers.of(all.subList(firstOwnHeader(stored.headers()), all.size())), name);
    }

    private static String text(Headers headers, String name) {
        Header header = headers.last(PREFIX + name);
        return header == null ? "" : header.lenientText();
    }

    private static int firstOwnHeader(Headers headers) {
        return Math.max(0, headers.asList().stream().map(Header::name).toList().lastIndexOf(PREFIX + "topic"));
    }

    /** SHA-256 of the key and the value, each after its length, which is -1 for null. */
    private static String digest(byte @Nullable [] key, byte @Nullable [] value) {
        MessageDigest sha256;
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
        update(sha256, key);
        update(sha256, value);
        return Base64.getEncoder().encodeToString(sha256.digest());
    }

    private static void update(MessageDigest digest, byte @Nullable [] bytes) {
        digest.update(ByteBuffer.allocate(Integer.BYTES)
                .putInt(bytes == null ? -1 : bytes.length)
                .array());
        if (bytes != null) {
            digest.update(bytes);
        }
    }
}
