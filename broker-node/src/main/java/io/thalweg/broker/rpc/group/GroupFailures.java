package io.thalweg.broker.rpc.group;

import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.RefusalMapper;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.TransactionFailures;
import io.thalweg.broker.runtime.group.GroupRefusal;
import io.thalweg.proto.v1.ErrorReason;
import java.util.HashMap;
import java.util.Map;

/** Says for a client why a group request was refused. Thread-safe. */
final class GroupFailures implements GroupRefusal.Handler<Failure> {
    private final LeaderHints hints;
    private final String subject;

    GroupFailures(LeaderHints hints, String subject) {
        this.hints = hints;
        this.subject = subject;
    }

    Failure of(GroupRefusal refusal) {
        return refusal.dispatch(this);
    }

    @Override
    public Failure byGroup(GroupRefusal.ByGroup refusal) {
        GroupRejection rejection = refusal.rejection();
        return new Failure(StatusMapper.reason(rejection.reason().name()), rejection.message(), rejection.details());
    }

    @Override
    public Failure notCoordinator(GroupRefusal.NotCoordinator refusal) {
        Map<String, String> details = new HashMap<>(hints.details(refusal.partition()));
        String leader = details.get("leader");
        return leader == null
                ? noCoordinator(details)
                : new Failure(
                        ErrorReason.ERROR_REASON_NOT_COORDINATOR,
                        "Broker " + leader + " coordinates the " + subject + ".",
                        details);
    }

    Failure noCoordinator(Map<String, String> details) {
        return new Failure(
                ErrorReason.ERROR_REASON_NOT_COORDINATOR, "The " + subject + " currently has no coordinator.", details);
    }

    @Override
    public Failure byTransaction(GroupRefusal.ByTransaction refusal) {
        return TransactionFailures.of(refusal.error(), refusal.message());
    }

    @Override
    public Failure byPartition(GroupRefusal.ByPartition refusal) {
        return RefusalMapper.failure(refusal.refusal(), refusal.partition(), hints);
    }
}
