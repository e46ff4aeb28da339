package io.thalweg.cli.deadletter;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.producer.ProducerRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a dead letter may be redelivered, and which record is sent for it.
 *
 * <ul>
 *   <li>A compacted topic gets no redelivery. The record would replace a newer value of its key, or replace the
 *       original with a copy that other groups skip. Neither does a topic with a key index, where it would become the
 *       latest record of its key.
 *   <li>A group of Kafka consumers gets no redelivery, because their fetches name no group.
 *   <li>Anyone who may write to the dead-letter topic can forge a letter. So the record that is sent is read from the
 *       source topic, and must match the letter. The letter's own content is sent only to a topic that the operator has
 *       named.
 * </ul>
 */
public final class RedeliveryCheck {
    /** The description of a topic omits the settings that have their default value. */
    private static final String DEFAULT_MAX_MESSAGE_BYTES = "1048576";

    private final ThalwegClient client;
    private final @Nullable String namedTopic;
    private final SourceRecords originals;
    private final Map<String, Optional<TopicDescription>> topics = new HashMap<>();
    private final Map<String, Rejected> forbiddenTopics = new HashMap<>();
    private final Map<String, Optional<Rejected>> groups = new HashMap<>();

    sealed interface Verdict {}

    record Allowed(ProducerRecord<byte[], byte[]> record, long maxMessageBytes) implements Verdict {}

    /** The reason is a stable code for scripts. */
    public record Rejected(String reason, String message, String remedy) implements Verdict {}

    /** @param reader reads the original records */
    public RedeliveryCheck(ThalwegClient client, PartitionReader reader, @Nullable String namedTopic) {
        this.client = client;
        this.namedTopic = namedTopic;
        this.originals = new SourceRecords(client, reader);
    }

    Verdict of(DeadLetter letter) {
        String topic = letter.source().topic();
        Rejected known = forbiddenTopics.get(topic);
        if (known != null && (letter.isReference() || !topic.equals(namedTopic))) {
            return known;
        }
        try {
            Verdict verdict = check(letter);
            return verdict instanceof Rejected
                    ? verdict
                    : groups.computeIfAbsent(letter.group(), this::checkGroup)
                            .map(Verdict.class::cast)
                            .orElse(verdict);
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.FORBIDDEN) {
                throw e;
            }
            Rejected forbidden = new Rejected(
                    e.reason().name(),
                    "it cannot be compared with its original: " + e.getMessage(),
                    "get READ on the topic, or confirm the destination with --to TOPIC");
            forbiddenTopics.put(topic, forbidden);
            return forbidden;
        }
    }

    private Verdict check(DeadLetter letter) {
        String name = letter.source().topic();
        TopicDescription topic = topics.computeIfAbsent(name, this::describe).orElse(null);
        if (topic == null
                || topic.internal()
                || letter.source().partition() >= topic.partitions().size()) {
            return new Rejected(
                    "SOURCE_NOT_FOUND",
                    "there is no partition " + letter.source() + " that clients can write to",
                    "create the topic, or discard the letter");
        }
        if (topic.config().getOrDefault("cleanup.policy", "").contains("compact")) {
            return new Rejected(
                    "TOPIC_COMPACTED",
                    "topic " + name + " is compacted, so the record would replace the current value of its key",
                    "produce the key's current value again if the group still needs it, then discard the letter");
        }
        if ("true".equals(topic.config().get("key.index"))) {
            return new Rejected(
                    "TOPIC_INDEXED",
                    "topic " + name + " has key.index=true, so the record would become the latest of its key",
                    "append a new record for the key if the group still needs one, then discard the letter");
        }
        long maxBytes = Long.parseLong(topic.config().getOrDefault("max.message.bytes", DEFAULT_MAX_MESSAGE_BYTES));
        if (name.equals(namedTopic) && !letter.isReference()) {
            return new Allowed(letter.redelivery(), maxBytes);
        }
        return originals
                .at(letter.source(), letter.sourceOffset())
                .filter(letter::isLetterOf)
                .<Verdict>map(original -> new Allowed(letter.redelivery(original), maxBytes))
                .orElseGet(() -> withoutOriginal(letter));
    }

    /** A queue is not found as a group. Its members get their redeliveries with any client. */
    private Optional<Rejected> checkGroup(String group) {
        try {
            return LetterLog.await(client.admin().describeGroupStatus(group)).hasKafkaClients()
                    ? Optional.of(new Rejected(
                            "KAFKA_GROUP",
                            "its group is read by Kafka's consumers, which get no redelivery",
                            "run the group with a Thalweg client; or produce the record again, which every group"
                                    + " then reads, and discard the letter"))
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        } catch (ThalwegException e) {
            return switch (e.reason()) {
                case GROUP_NOT_FOUND, INVALID_NAME, INVALID_REQUEST -> Optional.empty();
                case FORBIDDEN ->
                    Optional.of(new Rejected(
                            e.reason().name(),
                            "it is unknown whether its group can get a redelivery: " + e.getMessage(),
                            "get DESCRIBE on the group"));
                default -> throw e;
            };
        }
    }

    private static Rejected withoutOriginal(DeadLetter letter) {
        return new Rejected(
                "ORIGINAL_NOT_FOUND",
                letter.source() + " has no matching record at offset " + letter.sourceOffset(),
                letter.isReference()
                        ? "discard the letter; it has no copy of the record"
                        : "check the letter with `thalweg dead-letter show`; if retention deleted the original,"
                                + " confirm the destination with --to TOPIC");
    }

    private Optional<TopicDescription> describe(String topic) {
        try {
            return Optional.of(LetterLog.await(client.admin().describeTopic(topic)));
        } catch (IllegalArgumentException invalidName) {
            return Optional.empty();
        } catch (ThalwegException e) {
            return switch (e.reason()) {
                case TOPIC_NOT_FOUND, INVALID_NAME, INVALID_REQUEST -> Optional.empty();
                default -> throw e;
            };
        }
    }
}
