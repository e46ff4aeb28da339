package io.thalweg.broker.rpc.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.metadata.command.Command.AllocateProducerIds;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.ProducerBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues producer ids from blocks that the metadata allocates, so that a new producer rarely costs a round trip.
 *
 * <p>Requests for blocks are numbered from 1 in each broker epoch. The metadata accepts only the next number, or the
 * latest one, for which it returns the same block again. Therefore only one request is in flight, and its number is
 * repeated until its block arrives. A broker must have only one instance: two would issue the same ids. Thread-safe.
 */
public final class ProducerIds {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerIds.class);

    private final BrokerId self;
    private final MetadataLink metadata;
    private final Object lock = new Object();

    /** Callers in order of arrival. A request is in flight exactly if there are any, and its timeout removes them. */
    @GuardedBy("lock")
    private List<CompletableFuture<Long>> waiting = new ArrayList<>();

    @GuardedBy("lock")
    private AllocateProducerIds nextRequest;

    @GuardedBy("lock")
    private long nextId;

    @GuardedBy("lock")
    private long blockEnd;

    /** Why the latest request failed, or empty. A cause that repeats is logged once. */
    @GuardedBy("lock")
    private String lastFailure = "";

    /** Starts without a block; the first caller fetches one. */
    public ProducerIds(BrokerId self, MetadataLink metadata) {
        this.self = self;
        this.metadata = metadata;
        this.nextRequest = new AllocateProducerIds(new BrokerIdentity(self, BrokerEpoch.NONE), 1);
    }

    /** Called for every new session with the metadata leader, usually with an unchanged epoch. */
    public void onRegistered(BrokerEpoch epoch) {
        synchronized (lock) {
            if (!epoch.equals(nextRequest.broker().epoch())) {
                nextRequest = new AllocateProducerIds(new BrokerIdentity(self, epoch), 1);
            }
        }
    }

    /** Returns an id that was never issued before. After a failure, the caller may try again. */
    public CompletableFuture<Long> next() {
        var caller = new CompletableFuture<Long>();
        serve(caller);
        return caller;
    }

    private void serve(CompletableFuture<Long> caller) {
        long id = 0;
        AllocateProducerIds request = null;
        synchronized (lock) {
            if (nextId < blockEnd) {
                id = nextId++;
            } else {
                waiting.add(caller);
                if (waiting.size() > 1) {
                    return;
                }
                request = nextRequest;
            }
        }
        if (request == null) {
            caller.complete(id);
        } else {
            send(request);
        }
    }

    private void send(AllocateProducerIds request) {
        // Proposing inside a stage turns a thrown exception into a failure that releases the callers.
        CompletableFuture.completedFuture(request)
                .thenCompose(metadata::propose)
                .thenApply(ProducerIds::firstId)
                .whenComplete((firstId, failure) -> {
                    if (failure == null) {
                        onBlock(request, firstId);
                    } else {
                        Throwable cause = failure.getCause();
                        onFailure(failure instanceof CompletionException && cause != null ? cause : failure);
                    }
                });
    }

    private static long firstId(CommandReply reply) {
        if (reply instanceof CommandReply.Rejected rejected) {
            throw new IllegalStateException("The metadata leader rejected the request: " + rejected.message());
        }
        return ((CommandReply.Accepted) reply).firstProducerId();
    }

    private void onBlock(AllocateProducerIds request, long firstId) {
        List<CompletableFuture<Long>> callers;
        boolean recovered;
        synchronized (lock) {
            // A block of an earlier epoch is valid, but does not count as a request of the current epoch.
            if (request.equals(nextRequest)) {
                nextRequest = new AllocateProducerIds(request.broker(), request.requestNumber() + 1);
            }
            nextId = firstId;
            blockEnd = firstId + ProducerBlock.SIZE;
            recovered = !lastFailure.isEmpty();
            lastFailure = "";
            callers = takeWaiting();
        }
        if (recovered) {
            LOG.info("producer ids are available again");
        }
        callers.forEach(this::serve);
    }

    private void onFailure(Throwable failure) {
        List<CompletableFuture<Long>> callers;
        String cause = String.valueOf(failure.getMessage());
        boolean repeated;
        synchronized (lock) {
            repeated = cause.equals(lastFailure);
            lastFailure = cause;
            callers = takeWaiting();
        }
        if (!repeated) {
            LOG.warn("new producers must retry until the metadata leader allocates producer ids: {}", cause);
        }
        callers.forEach(caller -> caller.completeExceptionally(failure));
    }

    @GuardedBy("lock")
    private List<CompletableFuture<Long>> takeWaiting() {
        List<CompletableFuture<Long>> callers = waiting;
        waiting = new ArrayList<>();
        return callers;
    }
}
