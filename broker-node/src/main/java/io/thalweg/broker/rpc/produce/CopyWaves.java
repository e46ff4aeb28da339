package io.thalweg.broker.rpc.produce;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.proto.v1.CopyBatchesRequest;
import io.thalweg.proto.v1.CopyBatchesResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Appends the batches of a copy in waves, each after the previous one is committed. A distant client needs megabytes in
 * one request, and that many small batches would overflow the partition's mailbox. Nothing blocks. Thread-safe.
 */
final class CopyWaves {

    private static final int MAX_APPENDS = 32 * CopyPlan.MOST_APPENDS;

    /** Less than any batch. It keeps a small request from causing many waves of gaps. */
    private static final int REQUEST_BYTES_PER_APPEND = 32;

    /** An estimate of the objects that a waiting append keeps on the heap. */
    private static final int APPEND_OVERHEAD_BYTES = 192;

    private final BiConsumer<AppendRequest, Consumer<Appender.Outcome>> appender;
    private final AppendBudget budget;

    CopyWaves(BiConsumer<AppendRequest, Consumer<Appender.Outcome>> appender, AppendBudget budget) {
        this.appender = appender;
        this.budget = budget;
    }

    /** Appends only the first wave if the budget has no room for the others to wait. */
    CompletableFuture<CopyBatchesResponse> append(PartitionId partition, CopyBatchesRequest request)
            throws RejectedException {
        int bytes = request.getBatches().size();
        int maxAppends = Math.max(CopyPlan.MOST_APPENDS, Math.min(MAX_APPENDS, bytes / REQUEST_BYTES_PER_APPEND));
        CopyPlan plan = CopyPlan.of(partition, request, maxAppends);
        if (plan.appends().size() <= CopyPlan.MOST_APPENDS) {
            return appendFrom(plan, 0);
        }
        long planBytes = bytes + (long) plan.appends().size() * APPEND_OVERHEAD_BYTES;
        if (!budget.takeIfRoomy(planBytes)) {
            return appendFrom(CopyPlan.of(partition, request), 0);
        }
        return CompletableFuture.completedFuture(0)
                .thenCompose(first -> appendFrom(plan, first))
                .whenComplete((response, failure) -> budget.giveBack(planBytes));
    }

    /** Fails as the first append that fails: those behind it are refused for its sake. */
    private CompletableFuture<CopyBatchesResponse> appendFrom(CopyPlan plan, int first) {
        int end = Math.min(plan.appends().size(), first + CopyPlan.MOST_APPENDS);
        List<CompletableFuture<Appender.Outcome>> outcomes = new ArrayList<>();
        for (AppendRequest request : plan.appends().subList(first, end)) {
            var outcome = new CompletableFuture<Appender.Outcome>();
            outcomes.add(outcome);
            appender.accept(request, outcome::complete);
            if (outcome.isDone() && outcome.join().failure() != null) {
                break;
            }
        }
        return CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new))
                .thenCompose(all -> {
                    for (CompletableFuture<Appender.Outcome> outcome : outcomes) {
                        Failure failure = outcome.join().failure();
                        if (failure != null) {
                            return CompletableFuture.failedFuture(new RejectedException(failure));
                        }
                    }
                    return end < plan.appends().size()
                            ? appendFrom(plan, end)
                            : CompletableFuture.completedFuture(plan.answer());
                });
    }
}
