package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.routing.ClusterView;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.port.LockedRecord;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The {@code Receive} calls of a queue's listener. Belongs to the loop. */
final class QueueReceiver {
    private static final int MAX_CALLS = 4;

    /** Short, because a close waits for the call: canceling it could leave records locked. */
    private static final int WAIT_MILLIS = 1_000;

    /** The listener stops counting on a call after this time, so that a stalled broker does not idle its workers. */
    private static final long OVERDUE_NANOS = 3_000_000_000L;

    /** A stopping broker returns nothing without waiting. */
    private static final long MIN_EMPTY_CALL_NANOS = 50_000_000;

    private final ClientCore core;
    private final String group;
    private final List<String> topics;
    private final QueueBrokers brokers;
    private final Mailbox mailbox;
    private final ListenerStatus status;
    private final Runnable onMissingGroup;
    private final QueueRetries retries = new QueueRetries();
    private final Map<Long, Call> calls = new LinkedHashMap<>();
    private long nextCall;
    private long notBeforeNanos;
    private boolean idle = true;
    private boolean responded;
    private boolean filled;

    private record Call(BrokerAddress broker, int maxRecords, long sentNanos) {}

    QueueReceiver(
            ClientCore core,
            ListenerSettings<?, ?> settings,
            QueueBrokers brokers,
            Mailbox mailbox,
            ListenerStatus status,
            Runnable onMissingGroup) {
        this.core = core;
        this.group = settings.group();
        this.topics = settings.topics().stream().sorted().toList();
        this.brokers = brokers;
        this.mailbox = mailbox;
        this.status = status;
        this.onMissingGroup = onMissingGroup;
        this.notBeforeNanos = core.clocks().nowNanos();
    }

    /** Whether the group has its start in the partitions, or there are no partitions. */
    boolean hasStarted() {
        return responded || existingTopics().isEmpty();
    }

    /** Whether the last response had all the records that were requested. */
    boolean wasFilled() {
        return filled;
    }

    /** Returns how many records the calls under way may return. */
    int requested(long nowNanos) {
        int requested = 0;
        for (Iterator<Call> each = calls.values().iterator(); each.hasNext(); ) {
            Call call = each.next();
            if (nowNanos - call.sentNanos() > OVERDUE_NANOS || isLost(call, nowNanos)) {
                brokers.avoid(call.broker());
                each.remove();
            } else {
                requested += call.maxRecords();
            }
        }
        return requested;
    }

    private boolean isLost(Call call, long nowNanos) {
        return nowNanos - call.sentNanos() > WAIT_MILLIS * 1_000_000L
                && core.watch().view().isFenced(call.broker());
    }

    @Nullable
    ThalwegException problem(long nowNanos) {
        return retries.problem(nowNanos);
    }

    /** Starts a call unless there are enough. One call is enough to wait for an empty queue. */
    boolean ask(int maxRecords, long nowNanos, Consumer<List<LockedRecord>> onRecords) {
        if (calls.size() >= (idle ? 1 : MAX_CALLS) || nowNanos - notBeforeNanos < 0 || !retries.isDue(nowNanos)) {
            return false;
        }
        List<String> existing = existingTopics();
        if (existing.isEmpty()) {
            retries.succeeded();
            return false;
        }
        long number = nextCall++;
        Call call = new Call(brokers.next(), maxRecords, nowNanos);
        calls.put(number, call);
        mailbox.onResult(
                core.network()
                        .queues()
                        .receive(
                                call.broker(),
                                group,
                                existing,
                                maxRecords,
                                responded ? WAIT_MILLIS : 0,
                                brokers.usesAllLeaders()),
                records -> {
                    calls.remove(number);
                    received(call, records.size());
                    onRecords.accept(records);
                },
                error -> {
                    calls.remove(number);
                    failed(call, error);
                });
        return true;
    }

    private List<String> existingTopics() {
        ClusterView view = core.watch().view();
        return topics.stream().filter(topic -> !view.isMissing(topic)).toList();
    }

    private void received(Call call, int count) {
        boolean empty = count == 0;
        filled = count >= call.maxRecords();
        retries.succeeded();
        if (empty && responded) {
            notBeforeNanos = call.sentNanos() + MIN_EMPTY_CALL_NANOS;
        }
        responded = true;
        idle = empty;
    }

    private void failed(Call call, BrokerError error) {
        idle = true;
        if (error.reason() == ErrorReason.GROUP_NOT_FOUND) {
            onMissingGroup.run();
        }
        if (QueueRetries.isTemporary(error)) {
            brokers.avoid(call.broker());
            retries.failed(error, core.clocks().nowNanos());
        } else if (!status.isStopping()) {
            status.fail(error.toException());
        }
    }
}
