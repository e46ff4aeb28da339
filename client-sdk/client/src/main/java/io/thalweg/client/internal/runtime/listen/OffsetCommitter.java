package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Commits what has changed since the last commit that succeeded. Belongs to the polling thread. */
final class OffsetCommitter implements Committer {
    private final Intake intake;
    private final Consumer<?, ?> consumer;
    private final ListenerStatus status;
    private final Clocks clocks;
    private final long intervalNanos;
    private final Map<TopicPartition, CommittedOffset> sent = new HashMap<>();
    private CompletableFuture<Void> last = CompletableFuture.allOf();
    private long nextNanos;

    OffsetCommitter(Consumer<?, ?> consumer, Intake intake, ListenerStatus status, Clocks clocks, Duration interval) {
        this.consumer = consumer;
        this.intake = intake;
        this.status = status;
        this.clocks = clocks;
        this.intervalNanos = Clocks.nanosOf(interval);
        this.nextNanos = clocks.nowNanos() + intervalNanos;
    }

    /** One at a time, so that commits do not pile up while the coordinator is away. */
    @Override
    public boolean isDue() {
        return last.isDone() && clocks.nowNanos() - nextNanos >= 0;
    }

    @Override
    public void commit() {
        commit(intake.finished());
    }

    @Override
    public CompletableFuture<Void> commitRevoked(Set<TopicPartition> partitions) {
        return commit(intake.finished());
    }

    private CompletableFuture<Void> commit(Map<TopicPartition, CommittedOffset> finished) {
        if (!last.isDone() || last.isCompletedExceptionally()) {
            sent.clear();
        }
        Map<TopicPartition, CommittedOffset> changed = new HashMap<>(finished);
        changed.entrySet().removeAll(sent.entrySet());
        sent.clear();
        sent.putAll(finished);
        nextNanos = clocks.nowNanos() + intervalNanos;
        last = (changed.isEmpty() ? CompletableFuture.allOf() : consumer.commitAsync(changed))
                .whenComplete(
                        (done, failure) -> status.committed(failure == null ? null : ThalwegException.from(failure)));
        return last;
    }

    @Override
    public void forget(Set<TopicPartition> partitions) {
        sent.keySet().removeAll(partitions);
    }
}
