package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.retry.Verdict;
import io.thalweg.client.internal.runtime.port.ProducerIdentity;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The producer ids of one producer. The partitions share one until a partition needs a fresh one; a partition never
 * gets an id twice. Belongs to the send loop.
 */
final class ProducerIdentities {
    private final Supplier<CompletableFuture<ProducerIdentity>> source;
    private final Consumer<Runnable> loop;

    /** Each is told once: a second time, it would fail records that were sent after the refusal. */
    private final Set<PartitionSender> waiting = new LinkedHashSet<>();

    private @Nullable ProducerIdentity current;
    private int generation;
    private boolean asked;
    private @Nullable ThalwegException refusal;

    ProducerIdentities(Supplier<CompletableFuture<ProducerIdentity>> source, Consumer<Runnable> loop) {
        this.source = source;
        this.loop = loop;
    }

    /** Which id {@link #newerThan} gave, for the next question. */
    int generation() {
        return generation;
    }

    /** An id younger than the one of that generation. If there is none yet, null, and the sender is pumped later. */
    @Nullable
    ProducerIdentity newerThan(int usedGeneration, PartitionSender sender) {
        if (generation > usedGeneration) {
            return current;
        }
        waiting.add(sender);
        if (!asked) {
            asked = true;
            source.get().whenComplete((identity, failure) -> loop.accept(() -> answered(identity, failure)));
        }
        return null;
    }

    /** Why there will be no id, while those that waited for one are told; else null. */
    @Nullable
    ThalwegException refusal() {
        return refusal;
    }

    private void answered(@Nullable ProducerIdentity identity, @Nullable Throwable failure) {
        asked = false;
        if (identity != null) {
            current = identity;
            generation++;
        }
        List<PartitionSender> senders = List.copyOf(waiting);
        waiting.clear();
        refusal = refusalIn(failure);
        senders.forEach(PartitionSender::pump);
        refusal = null;
    }

    private static @Nullable ThalwegException refusalIn(@Nullable Throwable failure) {
        if (failure == null) {
            return null;
        }
        ThalwegException known = ThalwegException.from(failure);
        return Verdict.of(BrokerError.from(known)) == Verdict.GIVE_UP ? known : null;
    }
}
