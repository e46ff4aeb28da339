package io.thalweg.broker.rpc.keys;

import io.thalweg.broker.keys.KeyLookup;
import io.thalweg.broker.keys.KeyResult;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.KeyVersion;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The failures of calls by key. Pure. */
final class KeyFailures {
    private KeyFailures() {}

    static Failure disabled(Topic topic) {
        return unusable(
                topic,
                "disabled",
                "Topic " + topic.name() + " has no key index. Enable it with `thalweg topic alter " + topic.name()
                        + " --config key.index=true`.");
    }

    static boolean isMisplaced(Failure failure) {
        return failure.reason() == ErrorReason.ERROR_REASON_KEY_INDEX_UNUSABLE
                && "misplaced".equals(failure.details().get("cause"));
    }

    /** No attempt of the append is stored, or can be. Clients that ignore the detail follow the metadata as well. */
    static Failure moved(int owner) {
        return new Failure(
                ErrorReason.ERROR_REASON_NOT_LEADER,
                "The key has moved to partition " + owner + "; repeat the append there.",
                Map.of("movedTo", Integer.toString(owner)));
    }

    static boolean isMoved(Failure failure) {
        return failure.details().containsKey("movedTo");
    }

    static Failure moving() {
        return Failure.of(ErrorReason.ERROR_REASON_NOT_LEADER, "The key is moving to another partition; retry.");
    }

    static Failure unusable(Topic topic, String cause, String message) {
        return new Failure(
                ErrorReason.ERROR_REASON_KEY_INDEX_UNUSABLE, message, Map.of("topic", topic.name(), "cause", cause));
    }

    /** Why a lookup has ended without a result. */
    static Failure of(KeyLookup.Status status, KeyLookup lookup, Topic topic, int partition) {
        String name = topic.name() + "-" + partition;
        var details = Map.of("topic", topic.name(), "partition", Integer.toString(partition));
        Function<String, Failure> notYet = cause -> new Failure(
                ErrorReason.ERROR_REASON_OFFSET_NOT_YET_AVAILABLE,
                "A lookup in " + name + " " + cause + "; retry.",
                details);
        return switch (status) {
            case MISPLACED ->
                unusable(
                        topic,
                        "misplaced",
                        "Lookups would miss records of " + name + " below offset " + lookup.misplacedEnd()
                                + ": they are"
                                + " not in the murmur2 partition of their key, or cannot be decoded. Copy the records"
                                + " to a new topic, or trim them.");
            case NOT_LEADER, AWAITS_LEADERSHIP ->
                new Failure(
                        ErrorReason.ERROR_REASON_NOT_LEADER, "The leadership of " + name + " is changing.", details);
            case AWAITS_INDEX ->
                new Failure(
                        ErrorReason.ERROR_REASON_KEY_INDEX_BUILDING,
                        "The key index of " + name + " is not complete yet; retry later.",
                        details);
            case AWAITS_COMMIT -> notYet.apply("waits for records that are not replicated yet");
            case AWAITS_TRANSACTION -> notYet.apply("waits for an open transaction that has written the key");
            case UNFINISHED, DONE -> notYet.apply("has not finished in time");
        };
    }

    static Failure conflict(KeyVersion found, long expected) {
        String wanted = expected == KeyResult.ABSENT ? "to be absent" : "to have the last offset " + expected;
        return new Failure(
                ErrorReason.ERROR_REASON_KEY_CONFLICT,
                "The key was expected " + wanted + ", but "
                        + (found.getAbsent() ? "it is absent." : "its last offset is " + found.getOffset() + "."),
                found.getAbsent() ? Map.of() : Map.of("lastOffset", Long.toString(found.getOffset())));
    }

    static Failure tooLarge(String subject, long size, long limit) {
        return new Failure(
                ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                subject + " " + size + " bytes; the limit is " + limit + ".",
                Map.of("limit", Long.toString(limit), "size", Long.toString(size)));
    }

    static Failure overloaded(String cause) {
        return Failure.of(ErrorReason.ERROR_REASON_OVERLOADED, cause + "; retry later.");
    }

    static <T> CompletableFuture<T> failed(Failure failure) {
        return CompletableFuture.failedFuture(new RejectedException(failure));
    }
}
