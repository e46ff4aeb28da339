package io.thalweg.broker.runtime.share;

import io.thalweg.broker.share.AckResult;
import io.thalweg.broker.share.AckResults;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.broker.share.SharePartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies the acknowledgements and session ends of one state, and responds when they are stored. Used only on the share
 * thread.
 */
final class Outcomes {
    private final LeaderContext context;
    private final SharePartition partition;
    private final RecordSource source;

    /** Accepts of records that an earlier owner delivered, and that this owner has yet to read. */
    private final ArrayDeque<ShareRequest.Acknowledge> early = new ArrayDeque<>();

    private final List<ShareRequest.Cancel> cancellations = new ArrayList<>();
    private final ArrayDeque<Applied> applied = new ArrayDeque<>();

    private record Applied(ShareRequest<?> request, long ticket, Runnable respond) {}

    Outcomes(LeaderContext context, SharePartition partition, RecordSource source) {
        this.context = context;
        this.partition = partition;
        this.source = source;
    }

    void add(ShareRequest.Acknowledge request) {
        if (mustRead(request)) {
            early.add(request);
        } else {
            apply(request);
        }
    }

    void add(ShareRequest.Cancel request) {
        cancellations.add(request);
    }

    void add(ShareRequest.ReleaseMember request) {
        long ticket = partition.releaseMember(request.member, request.orderly, context.now());
        respondWhenStored(request, ticket, () -> request.complete(ticket != 0));
    }

    /** Whether records must be read before an accept can be applied. They should not be delivered in the meantime. */
    boolean isCatchingUp() {
        return !early.isEmpty();
    }

    void step() {
        cancellations.removeIf(request -> request.isDone() || tryCancel(request));
        while (!early.isEmpty() && (early.element().isDone() || !mustRead(early.element()))) {
            apply(early.remove());
        }
        while (!applied.isEmpty()) {
            Applied next = applied.element();
            if (partition.isStored(next.ticket())) {
                next.respond().run();
            } else if (!next.request().isDone()) {
                return;
            }
            applied.remove();
        }
    }

    /** Returns false if the log must first be read up to the record. */
    private boolean tryCancel(ShareRequest.Cancel request) {
        boolean possible = partition.settings().scheduled() && request.offset < source.end();
        if (possible && source.supplyThrough(request.offset)) {
            return false;
        }
        if (possible && request.offset >= partition.readPosition()) {
            request.fail(new ShareException(
                    ShareError.LIMIT_REACHED,
                    "The group cannot read up to offset " + request.offset
                            + " yet, because too many earlier records are"
                            + " unfinished. Retry when the workers have caught up."));
        } else {
            boolean canceled = partition.schedule().cancel(request.offset, context.now());
            respondWhenStored(request, partition.requestWrite(), () -> request.complete(canceled));
        }
        return true;
    }

    private boolean mustRead(ShareRequest.Acknowledge request) {
        long highest = -1;
        for (Acknowledgement ack : request.acknowledgements) {
            if (ack.outcome() == ShareOutcome.ACCEPT
                    && ack.claim() instanceof LockClaim.Delivery delivery
                    && delivery.stateEpoch() == partition.stateEpoch()
                    && delivery.ownerEpoch() < partition.ownerEpoch()) {
                highest = Math.max(highest, ack.lastOffset());
            }
        }
        return source.supplyThrough(highest) && !source.isPaused();
    }

    private void apply(ShareRequest.Acknowledge request) {
        AckResults results = partition.acknowledge(request.acknowledgements, context.now());
        respondWhenStored(request, results.ticket(), () -> {
            count(request.acknowledgements, results.results());
            request.complete(results.results());
        });
    }

    private void respondWhenStored(ShareRequest<?> request, long ticket, Runnable respond) {
        if (ticket == 0) {
            respond.run();
        } else {
            applied.add(new Applied(request, ticket, respond));
        }
    }

    private void count(List<Acknowledgement> acknowledgements, List<AckResult> results) {
        for (int i = 0; i < results.size(); i++) {
            Acknowledgement ack = acknowledgements.get(i);
            long records = results.get(i) == AckResult.APPLIED ? ack.lastOffset() - ack.firstOffset() + 1 : 0;
            switch (ack.outcome()) {
                case ACCEPT -> context.counters.accepted += records;
                case RELEASE -> context.counters.released += records;
                case REJECT -> context.counters.rejected += records;
                case RENEW, UNLOCK -> {}
            }
        }
    }
}
