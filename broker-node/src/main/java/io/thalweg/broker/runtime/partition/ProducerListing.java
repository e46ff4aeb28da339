package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.producer.ActiveProducer;
import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads a partition's producer table on its loop, one page per task, so that a large table does not delay appends. */
public final class ProducerListing {
    private static final int PAGE_BYTES = 64 << 10;

    private final HostedPartition partition;
    private final List<ActiveProducer> producers = new ArrayList<>();
    private final CompletableFuture<Outcome<List<ActiveProducer>>> result = new CompletableFuture<>();

    private ProducerListing(HostedPartition partition) {
        this.partition = partition;
    }

    /** Lists the producers in the order of their IDs. The future completes on a thread that must not be blocked. */
    public static CompletableFuture<Outcome<List<ActiveProducer>>> of(HostedPartition partition) {
        ProducerListing listing = new ProducerListing(partition);
        listing.schedule(ProducerRows.FIRST);
        return listing.result;
    }

    private void schedule(long fromProducer) {
        if (!partition.loop().offer(turn -> readPage(fromProducer))) {
            result.complete(new Outcome.Refused<>(new Refusal.ByReplica(new Rejection.Overloaded())));
        }
    }

    private void readPage(long fromProducer) {
        ProducerRows page = partition.replica().producerRows(fromProducer, PAGE_BYTES);
        producers.addAll(ActiveProducer.of(page));
        if (page.last() || producers.size() > ActiveProducer.MAX_LISTED) {
            result.complete(new Outcome.Found<>(producers));
        } else {
            schedule(page.next());
        }
    }
}
