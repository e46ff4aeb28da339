package io.thalweg.broker.kafka.share;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.audit.AuditLog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import thalweg.shaded.kafka.common.protocol.ApiKeys;

/** Writes the changes that Kafka's tools make to share groups to the audit log. Thread-safe. */
public final class ShareAudit {

    private static final int MAX_LISTED = 50;

    private final AuditLog log;

    public ShareAudit(AuditLog log) {
        this.log = log;
    }

    /** Returns a future that completes as the change does, after the outcome has been logged. */
    public <T> CompletableFuture<T> record(
            CompletableFuture<T> change, KafkaCall call, ApiKeys api, GroupId group, String detail) {
        Caller caller = call.caller();
        String action = ApiTable.methodName(api);
        String resource = "group:" + group;
        return change.whenComplete((result, problem) -> {
            if (problem == null) {
                AuditEvent.done(caller.actor(), action, resource, detail, 0)
                        .withPrevious(caller.previous())
                        .forEach(log::record);
            } else {
                String failure = (ShareCalls.error(problem).name() + " " + detail).strip();
                log.record(AuditEvent.failed(caller.actor(), action, resource, failure));
            }
        });
    }

    static String list(List<String> items) {
        return items.subList(0, Math.min(items.size(), MAX_LISTED)).toString();
    }
}
