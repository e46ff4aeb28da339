package io.thalweg.broker.rpc.transaction;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.transaction.coordinator.TransactionDescription;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.proto.v1.TransactionState;
import io.thalweg.proto.v1.TransactionSummary;

/** Converts between the messages of transaction.proto and the coordinator's values. Pure. */
final class TransactionMessages {
    private TransactionMessages() {}

    /** @param field the name of the request's field, for the error */
    static TransactionRef ref(String field, io.thalweg.proto.v1.TransactionRef ref) throws RejectedException {
        if (ref.getProducerId() < 0
                || ref.getProducerEpoch() < 0
                || ref.getProducerEpoch() > Short.MAX_VALUE
                || ref.getNumber() <= 0) {
            throw new RejectedException(
                    Failure.invalid(field + " must be the value that InitTransactions or EndTransaction returned."));
        }
        return new TransactionRef(ref.getProducerId(), ref.getProducerEpoch(), ref.getNumber());
    }

    static io.thalweg.proto.v1.TransactionRef ref(TransactionRef ref) {
        return io.thalweg.proto.v1.TransactionRef.newBuilder()
                .setProducerId(ref.producerId())
                .setProducerEpoch(ref.producerEpoch())
                .setNumber(ref.number())
                .build();
    }

    static TransactionState state(TransactionDescription transaction) {
        return switch (transaction.state()) {
            case EMPTY -> TransactionState.TRANSACTION_STATE_EMPTY;
            case OPEN -> TransactionState.TRANSACTION_STATE_OPEN;
            case COMMITTING -> TransactionState.TRANSACTION_STATE_COMMITTING;
            case ABORTING -> TransactionState.TRANSACTION_STATE_ABORTING;
            case COMMITTED -> TransactionState.TRANSACTION_STATE_COMMITTED;
            case ABORTED -> TransactionState.TRANSACTION_STATE_ABORTED;
        };
    }

    static TransactionSummary summary(TransactionDescription transaction) {
        var summary = TransactionSummary.newBuilder()
                .setTransactionalId(transaction.id().value())
                .setState(state(transaction))
                .setCurrent(ref(transaction.current()))
                .setTimeoutMillis(transaction.timeoutMillis())
                .setStartTimeMillis(transaction.startTimeMillis())
                .setUser(transaction.user())
                .setPartitionCount(transaction.partitions().size());
        TransactionalId.Member member = transaction.id().member();
        if (member != null) {
            summary.getMemberBuilder().setGroup(member.group()).setMemberId(member.memberId());
        }
        return summary.build();
    }
}
