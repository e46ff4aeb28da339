package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.consumer.ConsumerRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Tells the failures that one record causes from those of the listener's environment, and describes them. */
final class Failures {
    private static final int MAX_CAUSES = 1_000;

    private Failures() {}

    /** The client keeps connecting after these, and recovers once the token, password or certificate is renewed. */
    static boolean isCredentialFailure(ThalwegException failure) {
        return failure.reason() == ErrorReason.UNAUTHENTICATED || failure.reason() == ErrorReason.TLS_FAILED;
    }

    /** Whether the same send may succeed later. */
    static boolean isTemporary(ThalwegException failure) {
        return failure instanceof RetriableException
                || failure.reason() == ErrorReason.SEQUENCE_BROKEN
                || failure.reason() == ErrorReason.INTERRUPTED
                || isCredentialFailure(failure);
    }

    /** Whether a send failed because of the record's own content. */
    static boolean isInvalidRecord(ThalwegException failure) {
        return switch (failure.reason()) {
            case SERIALIZATION,
                    RECORD_TOO_LARGE,
                    INVALID_REQUEST,
                    INVALID_NAME,
                    INTERNAL_TOPIC,
                    PARTITION_OUT_OF_RANGE -> true;
            default -> false;
        };
    }

    /** Whether a rejected output record makes the listener give up the input record. */
    static boolean isInvalidOutput(ThalwegException failure, String topic, boolean hasDeadLetters) {
        return hasDeadLetters
                ? isInvalidRecord(failure) || !ListenerSettings.isTopicName(topic)
                : failure.reason() == ErrorReason.SERIALIZATION || failure.reason() == ErrorReason.RECORD_TOO_LARGE;
    }

    /** An error such as a failed assertion counts as an ordinary exception if there is a dead-letter topic. */
    static boolean isFaultOfRecord(Error error, boolean hasDeadLetters) {
        return error instanceof StackOverflowError || (hasDeadLetters && !isFaultOfProcess(error));
    }

    /** Whether an operator can make the send succeed, by creating its topic or granting a permission. */
    static boolean needsOperator(ThalwegException failure) {
        return failure.reason() == ErrorReason.TOPIC_NOT_FOUND || failure.reason() == ErrorReason.FORBIDDEN;
    }

    /** A missing class or a full heap fails every record, so it must not turn them into dead letters. */
    static boolean isFaultOfProcess(Throwable thrown) {
        return thrown instanceof LinkageError
                || (thrown instanceof VirtualMachineError && !(thrown instanceof StackOverflowError));
    }

    /** Whether a send failed because its serializer, partitioner or interceptor met such a fault. */
    static boolean isSendFaultOfProcess(ThalwegException failure) {
        Throwable cause = failure.getCause();
        return isInvalidRecord(failure) && cause != null && isFaultOfProcess(cause) && !isOversizedAllocation(cause);
    }

    /** Whether one allocation failed although half the heap is free, as after reading a damaged length field. */
    static boolean isOversizedAllocation(Throwable thrown) {
        Runtime runtime = Runtime.getRuntime();
        boolean heapHasRoom = runtime.totalMemory() - runtime.freeMemory() < runtime.maxMemory() / 2;
        return thrown instanceof OutOfMemoryError
                && (heapHasRoom || String.valueOf(thrown.getMessage()).contains("array size exceeds"));
    }

    /** Names the output record, counted from 0, that was rejected. */
    static ThalwegException ofOutput(int index, String topic, ThalwegException failure) {
        return ThalwegException.of(
                failure.reason(),
                "output record " + (index + 1) + " for topic " + topic + " was rejected: " + failure.getMessage(),
                failure.details(),
                failure);
    }

    /** Returns the failure of a listener that stops at this record. */
    static ThalwegException atRecord(
            String group, ConsumerRecord<?, ?> record, ErrorReason reason, String what, Throwable cause) {
        Map<String, String> details = Map.of(
                "topic",
                record.topic(),
                "partition",
                Integer.toString(record.partition()),
                "offset",
                Long.toString(record.offset()));
        return ThalwegException.of(
                reason, describe(group, record) + " " + what + ": " + describe(cause), details, cause);
    }

    static String describe(String group, ConsumerRecord<?, ?> record) {
        return "group " + group + ": the record at offset " + record.offset() + " of " + record.topicPartition();
    }

    /** The exception and its root cause in one line. The methods of an application's exception may throw. */
    static String describe(Throwable failure) {
        try {
            List<Throwable> chain = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                    .limit(MAX_CAUSES)
                    .distinct()
                    .toList();
            String text = failure.toString();
            Throwable root = chain.get(chain.size() - 1);
            boolean named = chain.size() == 1 || text.contains(Objects.toString(root.getMessage(), root.toString()));
            return named ? text : text + "; caused by " + root;
        } catch (RuntimeException | StackOverflowError e) {
            return failure.getClass().getName();
        }
    }
}
