package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the share group of a listener, or checks the existing one. It repeats this every 30 s, to learn what
 * operators have changed. Belongs to the loop, but any thread may read the rules.
 */
final class QueueSetup {
    private static final Logger LOG = LoggerFactory.getLogger(QueueSetup.class);
    private static final long REFRESH_NANOS = 30_000_000_000L;

    private final ClientCore core;
    private final Admin admin;
    private final String group;
    private final List<String> topics;
    private final QueueSettings settings;
    private final QueueBrokers brokers;
    private final Mailbox mailbox;
    private final ListenerStatus status;
    private final QueueRetries retries = new QueueRetries();
    private @Nullable String unpreparedTopic;
    private volatile @Nullable QueueRules rules;
    private boolean calling;
    private long nextNanos;

    QueueSetup(
            ClientCore core,
            Admin admin,
            ListenerSettings<?, ?> listener,
            QueueBrokers brokers,
            Mailbox mailbox,
            ListenerStatus status) {
        this.core = core;
        this.admin = admin;
        this.group = listener.group();
        this.topics = List.copyOf(listener.topics());
        this.settings = Objects.requireNonNull(listener.queue());
        this.brokers = brokers;
        this.mailbox = mailbox;
        this.status = status;
        this.unpreparedTopic = listener.deadLetters();
        this.nextNanos = core.clocks().nowNanos();
    }

    boolean isDone() {
        return rules != null;
    }

    QueueRules rules() {
        return Objects.requireNonNull(rules, "no record is received before the group is known");
    }

    @Nullable
    ThalwegException problem(long nowNanos) {
        return isDone() ? null : retries.problem(nowNanos);
    }

    /** Creates the group again, with the listener's settings, because it has been deleted. */
    void groupMissing() {
        nextNanos = core.clocks().nowNanos();
    }

    /** Starts the next step, if one is due. */
    void advance(long nowNanos) {
        if (calling || nowNanos - nextNanos < 0 || !retries.isDue(nowNanos)) {
            return;
        }
        calling = true;
        if (unpreparedTopic != null) {
            mailbox.onResult(
                    DeadLetterTopic.prepareForQueue(admin, unpreparedTopic), done -> prepared(), this::unprepared);
            return;
        }
        BrokerAddress broker = brokers.next();
        mailbox.onResult(
                core.network().queues().create(broker, group, settings.initial(), topics), this::created, error -> {
                    brokers.avoid(broker);
                    failed(error);
                });
    }

    private void prepared() {
        calling = false;
        unpreparedTopic = null;
    }

    /** The listener's user may lack these permissions. The brokers then decide whether the topic is usable. */
    private void unprepared(BrokerError error) {
        if (QueueRetries.isTemporary(error)) {
            failed(error);
        } else {
            LOG.warn("group {}: cannot prepare dead-letter topic {}: {}", group, unpreparedTopic, error.message());
            prepared();
        }
    }

    private void created(Map<String, String> effective) {
        calling = false;
        retries.succeeded();
        nextNanos = core.clocks().nowNanos() + REFRESH_NANOS;
        try {
            (isDone() ? settings.whileRunning() : settings).check(group, effective);
        } catch (ThalwegException e) {
            status.fail(e);
            return;
        }
        QueueRules found = QueueRules.of(effective);
        if (!found.equals(rules) && found.deliveryLimit() > 0 && !found.hasDeadLetters()) {
            LOG.warn(
                    "queue {} has no dead-letter topic, and drops a record after {} failed attempts",
                    group,
                    found.deliveryLimit());
        }
        if (rules == null && givesUpEarly(found)) {
            LOG.warn(
                    "queue {} makes a dead letter of a record after {} attempts, in less than a minute."
                            + " To outlast a short outage, run: thalweg queue alter {} --config {}={}",
                    group,
                    found.deliveryLimit(),
                    group,
                    QueueSettings.DELIVERY_LIMIT,
                    found.recommendedDeliveryLimit());
        }
        rules = found;
    }

    /** A limit that the listener has asked for needs no warning. */
    private boolean givesUpEarly(QueueRules found) {
        return found.hasDeadLetters()
                && !settings.required().containsKey(QueueSettings.DELIVERY_LIMIT)
                && found.isLastDelivery(found.recommendedDeliveryLimit() - 1);
    }

    private void failed(BrokerError error) {
        calling = false;
        long now = core.clocks().nowNanos();
        if (isDone()) {
            nextNanos = now + REFRESH_NANOS; // The other calls report what is wrong.
        } else if (QueueRetries.isTemporary(error)) {
            retries.failed(error, now);
        } else {
            status.fail(ThalwegException.of(
                    error.reason(), "cannot use queue " + group + ": " + error.message(), error.details(), null));
        }
    }
}
