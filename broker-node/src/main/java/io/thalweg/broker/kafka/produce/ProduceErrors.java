package io.thalweg.broker.kafka.produce;

import io.thalweg.broker.kafka.KafkaErrors;
import io.thalweg.broker.kafka.KafkaTransactions;
import io.thalweg.broker.record.BatchProblem;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.TransactionFailures;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.proto.v1.ErrorReason;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Where a producer needs another error than {@link KafkaErrors} gives. Pure. */
final class ProduceErrors {

    private ProduceErrors() {}

    static Errors of(Failure failure) {
        TransactionError ofTransaction = TransactionFailures.errorOf(failure);
        // In Produce, clients retry after none of the errors that name a coordinator.
        if (ofTransaction != null && failure.reason() != ErrorReason.ERROR_REASON_OVERLOADED) {
            return KafkaTransactions.error(ofTransaction);
        }
        return switch (failure.reason()) {
            case ERROR_REASON_FORBIDDEN -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case ERROR_REASON_INVALID_REQUEST -> Errors.INVALID_RECORD;
            // The replica has stopped and another will lead. The batch may be stored, and is worth sending again.
            case ERROR_REASON_INTERNAL -> Errors.REQUEST_TIMED_OUT;
            default -> KafkaErrors.of(failure);
        };
    }

    /** Clients send a corrupt message again, so only damage on the way is called that. */
    static Errors of(BatchProblem.Cause cause) {
        return switch (cause) {
            case CRC_MISMATCH -> Errors.CORRUPT_MESSAGE;
            case TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
            case UNKNOWN_MAGIC -> Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT;
            case UNKNOWN_CODEC -> Errors.UNSUPPORTED_COMPRESSION_TYPE;
            case LENGTH_MISMATCH, INVALID_HEADER, COUNT_MISMATCH -> Errors.INVALID_RECORD;
        };
    }
}
