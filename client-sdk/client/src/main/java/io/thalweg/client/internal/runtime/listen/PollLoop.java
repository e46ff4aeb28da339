package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.RebalanceListener;
import io.thalweg.client.internal.runtime.cluster.Answers;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.consume.ConsumerControl;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The polling thread of a listener. It polls records, commits offsets and handles rebalances. */
final class PollLoop implements RebalanceListener {
    private static final Logger LOG = LoggerFactory.getLogger(PollLoop.class);
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration CREDENTIAL_BACKOFF = Duration.ofMillis(500);
    /** Handlers that were just interrupted usually return within fewer polls. */
    private static final int POSTPONED_JOINS_BEFORE_WARNING = 5;

    private final ListenerSettings<?, ?> settings;
    private final Consumer<?, ?> consumer;
    private final ConsumerControl control;
    private final Intake intake;
    private final Committer committer;
    private final WorkQueue queue;
    private final ListenerStatus status;
    private final Clocks clocks;
    private final Set<TopicPartition> owned = new HashSet<>();
    private int postponedJoins;

    PollLoop(
            ListenerSettings<?, ?> settings,
            Consumer<?, ?> consumer,
            Intake intake,
            Committer committer,
            WorkQueue queue,
            ListenerStatus status,
            Clocks clocks) {
        this.settings = settings;
        this.consumer = consumer;
        this.control = intake.control();
        this.intake = intake;
        this.committer = committer;
        this.queue = queue;
        this.status = status;
        this.clocks = clocks;
    }

    /** Runs until the listener is closed or has failed, and leaves the group. */
    void run() {
        Duration tick = Collections.min(List.of(TICK, settings.commitInterval()));
        try {
            control.rejoinOnlyIf(this::hasFreeWorker);
            consumer.subscribe(settings.topics(), this);
            while (!status.isStopping()) {
                poll(tick);
                if (committer.isDue()) {
                    intake.notePositions();
                    committer.commit();
                }
                status.refresh();
                if (Thread.interrupted()) {
                    status.stop();
                }
            }
            intake.notePositions();
        } catch (RuntimeException | Error e) {
            status.fail(ThalwegException.from(e));
        }
        try {
            onRevoked(Set.copyOf(owned));
        } finally {
            consumer.close(status.timeToEnd());
        }
    }

    /** A listener whose workers all hang would block the partitions again that it has just lost. */
    private boolean hasFreeWorker() {
        boolean free = queue.abandonedWorkers() < settings.concurrency();
        postponedJoins = free ? 0 : postponedJoins + 1;
        if (postponedJoins == POSTPONED_JOINS_BEFORE_WARNING) {
            LOG.warn(
                    "group {}: all handlers have ignored their interrupt, so this listener joins again only when a"
                            + " handler returns; give blocking calls a timeout, or restart the application",
                    settings.group());
        }
        return free;
    }

    /** Outlasts a rejected credential: the client recovers when it is renewed, and then the listener rejoins. */
    private void poll(Duration timeout) {
        try {
            intake.poll(timeout);
            if (control.isSurelyMember()) {
                status.polled(null);
            }
        } catch (ThalwegException e) {
            if (!Failures.isCredentialFailure(e)) {
                throw e;
            }
            status.polled(e);
            queue.awaitStop(CREDENTIAL_BACKOFF);
            if (control.isRefused() && !status.isStopping()) {
                consumer.subscribe(settings.topics(), this);
            }
        }
    }

    @Override
    public void onAssigned(Set<TopicPartition> partitions) {
        owned.addAll(partitions);
        intake.assign(partitions);
    }

    @Override
    public void onRevoked(Set<TopicPartition> partitions) {
        if (Collections.disjoint(owned, partitions)) {
            return;
        }
        CompletableFuture<Void> commit;
        try {
            drain(partitions);
            commit = committer.commitRevoked(partitions);
            if (settings.exactlyOnce()) {
                awaitCommit(commit); // Dropping a partition aborts its transaction.
            }
        } finally {
            drop(partitions);
        }
        if (!settings.exactlyOnce()) {
            awaitCommit(commit);
        }
        committer.forget(partitions);
    }

    @Override
    public void onLost(Set<TopicPartition> partitions) {
        LOG.warn(
                "group {}: this listener lost {}; uncommitted records will be redelivered",
                settings.group(),
                partitions);
        drop(partitions);
        committer.forget(partitions);
    }

    private void drop(Set<TopicPartition> partitions) {
        owned.removeAll(partitions);
        intake.drop(partitions);
    }

    private void drain(Set<TopicPartition> partitions) {
        long deadline = clocks.nowNanos() + Clocks.nanosOf(settings.drain());
        queue.change(tasks -> tasks.drain(partitions));
        while (!queue.awaitDrained(partitions)) {
            if (control.identity() == null && !status.isStopping()) {
                return; // The member was removed, so its records may belong to another one already.
            }
            if (clocks.nowNanos() - deadline >= 0
                    || status.isDrainOver()
                    || Thread.currentThread().isInterrupted()) {
                int left = queue.ask(tasks -> tasks.activeIn(partitions));
                LOG.warn(
                        "group {}: {} records did not finish within the drain time; they are interrupted and will be redelivered",
                        settings.group(),
                        left);
                return;
            }
            if (committer.isDue()) {
                committer.commit();
            }
        }
    }

    /** Waits in steps, because a close may shorten the time. The status reports a commit that fails. */
    private void awaitCommit(CompletableFuture<Void> commit) {
        while (!commit.isDone()) {
            try {
                Answers.within(clocks, TICK.toMillis(), commit);
            } catch (ExecutionException | TimeoutException e) {
                if (status.timeToEnd().isZero()) {
                    LOG.warn(
                            "the last commit of group {} failed; its records will be redelivered: {}",
                            settings.group(),
                            Answers.explain(e));
                    return;
                }
            }
        }
    }
}
