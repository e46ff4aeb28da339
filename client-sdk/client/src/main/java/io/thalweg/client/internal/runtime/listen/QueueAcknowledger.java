package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.port.QueueAck;
import io.thalweg.client.internal.runtime.port.QueueAck.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The {@code Acknowledge} calls of a queue's listener. Each call has the outcomes for one leader, so that a leader
 * that stalls delays no other. Outcomes that fail temporarily are sent again. Belongs to the loop.
 */
final class QueueAcknowledger {
    private static final int MAX_CALLS_PER_LEADER = 2;
    private static final int MAX_ACKS_PER_CALL = 5_000;
    private static final int MAX_MESSAGE_CHARS_PER_CALL = 200_000;

    /** Each call costs a replicated write, so outcomes that no record waits for are collected this long. */
    static final long LINGER_NANOS = 50_000_000;

    private static final long RETRY_NANOS = 100_000_000;

    /** How long after the end of its lock an accept is still worth sending. */
    private static final long LATE_ACCEPT_NANOS = 60_000_000_000L;

    private final ClientCore core;
    private final String group;
    private final QueueBrokers brokers;
    private final Mailbox mailbox;
    private final Results results;
    private final Map<TopicPartition, Backlog> backlogs = new LinkedHashMap<>();
    private final Map<Integer, Integer> callsByLeader = new HashMap<>();
    private final QueueRetries retries = new QueueRetries();
    private int unconfirmed;

    /** The unconfirmed outcomes that have failed before. */
    private int repeating;

    /** What became of the outcomes. */
    interface Results {

        /** @param sentNanos a time before the broker applied the outcome */
        void applied(RecordLock lock, Outcome outcome, long sentNanos);

        /** The outcome will not be sent again. */
        void refused(RecordLock lock, Outcome outcome, BrokerError error);
    }

    /** @param repeated whether an earlier attempt has failed; it may have been applied */
    record Pending(RecordLock lock, QueueAck ack, boolean repeated) {}

    /** The unsent outcomes of one partition. */
    static final class Backlog {
        final Deque<Pending> pending = new ArrayDeque<>();
        final long sinceNanos;
        long notBeforeNanos;

        /** Whether it has an outcome other than an accept, or a repeated one. */
        boolean urgent;

        Backlog(long nowNanos) {
            sinceNanos = nowNanos;
            notBeforeNanos = nowNanos;
        }

        void add(Pending next) {
            pending.add(next);
            urgent |= next.repeated() || next.ack().outcome() != Outcome.ACCEPT;
        }

        boolean isDue(long nowNanos, long acceptLingerNanos) {
            return nowNanos - sinceNanos >= (urgent ? LINGER_NANOS : acceptLingerNanos);
        }
    }

    QueueAcknowledger(ClientCore core, String group, QueueBrokers brokers, Mailbox mailbox, Results results) {
        this.core = core;
        this.group = group;
        this.brokers = brokers;
        this.mailbox = mailbox;
        this.results = results;
    }

    void add(RecordLock lock, Outcome outcome, String message) {
        backlogOf(lock).add(new Pending(lock, new QueueAck(lock.delivery(), outcome, message), false));
        unconfirmed++;
    }

    private Backlog backlogOf(RecordLock lock) {
        Backlog backlog = backlogs.get(lock.record().topicPartition());
        if (backlog == null) {
            backlog = new Backlog(core.clocks().nowNanos());
            backlogs.put(lock.record().topicPartition(), backlog);
        }
        return backlog;
    }

    /** Returns the number of outcomes that are unsent or await their response. */
    int unconfirmed() {
        return unconfirmed;
    }

    @Nullable
    ThalwegException problem(long nowNanos) {
        return retries.problem(nowNanos);
    }

    /**
     * Starts the calls that are due.
     *
     * @param enough how many outcomes for one leader are sent without waiting for more
     * @param acceptLingerNanos how long accepts wait for more
     */
    void send(long nowNanos, int enough, long acceptLingerNanos) {
        Map<Integer, List<Backlog>> byLeader = new HashMap<>();
        backlogs.forEach((partition, backlog) -> {
            if (nowNanos - backlog.notBeforeNanos >= 0) {
                byLeader.computeIfAbsent(brokers.leaderOf(partition), first -> new ArrayList<>())
                        .add(backlog);
            }
        });
        byLeader.forEach((leader, ready) -> {
            boolean due =
                    ready.stream().mapToInt(backlog -> backlog.pending.size()).sum() >= enough
                            || ready.stream().anyMatch(backlog -> backlog.isDue(nowNanos, acceptLingerNanos));
            if (due && callsByLeader.getOrDefault(leader, 0) < MAX_CALLS_PER_LEADER) {
                call(leader, take(ready), nowNanos);
            }
        });
        backlogs.values().removeIf(backlog -> backlog.pending.isEmpty());
    }

    private static List<Pending> take(List<Backlog> ready) {
        List<Pending> taken = new ArrayList<>();
        int chars = 0;
        for (Backlog backlog : ready) {
            while (!backlog.pending.isEmpty()
                    && taken.size() < MAX_ACKS_PER_CALL
                    && chars < MAX_MESSAGE_CHARS_PER_CALL) {
                Pending next = backlog.pending.remove();
                chars += next.ack().message().length();
                taken.add(next);
            }
        }
        return taken;
    }

    private void call(int leader, List<Pending> sent, long sentNanos) {
        BrokerAddress broker = brokers.toward(leader);
        callsByLeader.merge(leader, 1, Integer::sum);
        mailbox.onResult(
                core.watch()
                        .unlessFenced(
                                broker,
                                core.network()
                                        .queues()
                                        .acknowledge(
                                                broker,
                                                group,
                                                sent.stream().map(Pending::ack).toList())),
                errors -> responded(leader, sent, sentNanos, errors),
                error -> {
                    brokers.avoid(broker);
                    responded(
                            leader,
                            sent,
                            sentNanos,
                            IntStream.range(0, sent.size())
                                    .boxed()
                                    .collect(Collectors.toMap(index -> index, index -> error)));
                });
    }

    private void responded(int leader, List<Pending> sent, long sentNanos, Map<Integer, BrokerError> errors) {
        callsByLeader.merge(leader, -1, Integer::sum);
        long now = core.clocks().nowNanos();
        BrokerError temporary = null;
        for (int index = 0; index < sent.size(); index++) {
            Pending each = sent.get(index);
            BrokerError error = errors.isEmpty() ? null : errors.get(index);
            repeating -= each.repeated() ? 1 : 0;
            if (error != null && isWorthRepeating(each, error, now)) {
                temporary = error;
                repeating++;
                Backlog backlog = backlogOf(each.lock());
                backlog.add(new Pending(each.lock(), each.ack(), true));
                backlog.notBeforeNanos = now + RETRY_NANOS;
            } else {
                unconfirmed--;
                report(each, error, sentNanos);
            }
        }
        if (temporary != null) {
            retries.failed(temporary, now);
        } else if (repeating == 0) {
            retries.succeeded();
        }
    }

    private static boolean isWorthRepeating(Pending pending, BrokerError error, long nowNanos) {
        Outcome outcome = pending.ack().outcome();
        long lateNanos = nowNanos - pending.lock().expiresNanos();
        return QueueRetries.isTemporary(error)
                && error.reason() != ErrorReason.TOPIC_NOT_FOUND
                && error.reason() != ErrorReason.GROUP_NOT_FOUND
                && lateNanos < (outcome == Outcome.ACCEPT ? LATE_ACCEPT_NANOS : 0)
                && !(outcome == Outcome.RENEW && pending.lock().finished);
    }

    /** If a repeated outcome finds its lock ended, the earlier attempt has probably ended it. */
    private void report(Pending pending, @Nullable BrokerError error, long sentNanos) {
        Outcome outcome = pending.ack().outcome();
        if (error == null) {
            results.applied(pending.lock(), outcome, sentNanos);
        } else if (outcome == Outcome.RENEW || !pending.repeated() || error.reason() != ErrorReason.LOCK_LOST) {
            results.refused(pending.lock(), outcome, error);
        }
    }
}
