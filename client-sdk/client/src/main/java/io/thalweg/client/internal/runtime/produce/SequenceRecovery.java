package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.batching.BatchSeed;
import io.thalweg.client.internal.runtime.port.ProducerIdentity;
import io.thalweg.codec.retry.Backoff;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the sequence of one partition whole when a batch fails. It says when the batches in flight can be sent again,
 * and gives them another producer id or sequence if the leader does not accept theirs. Belongs to the send loop.
 *
 * <p>{@link Outstanding} has the rules. This class waits for what they need: the answers to all batches in flight, the
 * end of a pause, the newest leader, a producer id. Whatever ends such a wait pumps the sender.
 */
final class SequenceRecovery {
    /** How sure it is that the leader lacks a batch: one that was replaced may not know the latest. */
    private enum Doubt {
        NONE,
        /** Another broker is asked who leads. */
        ASKING,
        /** The newest leader is known, and believed. */
        ASKED
    }

    private final SendLoop loop;
    private final PartitionSender sender;
    private final Outstanding outstanding;
    private final BatchSeed seed;
    private final DeliveryErrors errors;
    private final Backoff.Series backoff = Backoff.CLIENT_MILLIS.series();
    private long retryAtNanos;
    /** A retry needs a new pause if it fails, even if the connection had room for only some of the batches. */
    private boolean resentSincePause;
    /** Of the producer id that the partition had last. It never gets the same one again. */
    private int identityGeneration;
    /** The batches in flight get another sequence as soon as there is a producer id. */
    private boolean resealing;

    private @Nullable ProducerIdentity lastTransaction;
    private Doubt doubt = Doubt.NONE;

    SequenceRecovery(SendLoop loop, PartitionSender sender, BatchSeed seed, DeliveryErrors errors) {
        this.loop = loop;
        this.sender = sender;
        this.outstanding = sender.outstanding();
        this.seed = seed;
        this.errors = errors;
    }

    /** A batch was stored. */
    void succeeded() {
        backoff.reset();
        doubt = Doubt.NONE;
    }

    /** A batch is sent again. */
    void resent() {
        resentSincePause = true;
    }

    /** An attempt failed. After a pause, everything in flight is sent again. */
    void failed() {
        if (!outstanding.isRewinding() || resentSincePause) {
            resentSincePause = false;
            retryAtNanos = loop.now() + backoff.next() * 1_000_000;
        }
        outstanding.failedForNow();
    }

    /** There is a newer leader: the pause is over. */
    void retryNow() {
        retryAtNanos = loop.now();
    }

    /**
     * The leader says that a batch is missing before this one. That is believed of the first batch in flight only, and
     * only if the newest leader says it, after another broker told which that is.
     */
    void refusedSequence(ProducerBatch batch, @Nullable BrokerConnection leader) {
        boolean first = outstanding.isFirst(batch);
        if (!first || doubt == Doubt.ASKED || leader == null) {
            doubt = first ? Doubt.NONE : doubt;
            outstanding.refusedSequence(batch);
            return;
        }
        outstanding.failedForNow();
        if (doubt == Doubt.NONE) {
            doubt = Doubt.ASKING;
            loop.askAgain(leader.broker(), () -> {
                doubt = Doubt.ASKED;
                sender.pump();
            });
        }
    }

    /** Prepares the batches in flight to be sent again, or fails them if that cannot be. False if it has to wait. */
    boolean prepareResend() {
        if (outstanding.awaitsAnswers() || doubt == Doubt.ASKING) {
            return false;
        }
        long pause = retryAtNanos - loop.now();
        if (pause > 0) {
            sender.pumpAfter(pause);
            return false;
        }
        return switch (outstanding.rewind()) {
            case UNCHANGED -> !resealing || reseal();
            case RESEAL -> reseal();
            case GIVE_UP -> {
                sender.failInFlight(errors.sequenceBroken());
                yield true;
            }
        };
    }

    private boolean reseal() {
        resealing = true;
        if (!identify()) {
            return false;
        }
        outstanding.snapshot().forEach(this::seal);
        resealing = false;
        return true;
    }

    /** Takes a producer id if the partition needs one. False if there is none yet, or if there will be none. */
    boolean identify() {
        ProducerIdentity transaction = loop.transaction();
        if (transaction != null) {
            return identifyIn(transaction);
        }
        if (!outstanding.needsIdentity()) {
            return true;
        }
        ThalwegException refusal = loop.identities().refusal();
        if (refusal != null) {
            sender.failAll(refusal);
            return false;
        }
        ProducerIdentity identity = loop.identities().newerThan(identityGeneration, sender);
        if (identity == null) {
            return false;
        }
        identityGeneration = loop.identities().generation();
        outstanding.identify(identity);
        return true;
    }

    /** Each transaction starts at sequence 0. It has only one identity, so it fails if the sequence is lost. */
    private boolean identifyIn(ProducerIdentity transaction) {
        if (!transaction.equals(lastTransaction)) {
            lastTransaction = transaction;
            outstanding.identify(transaction);
        } else if (outstanding.needsIdentity()) {
            sender.failAll(errors.sequenceBroken());
            return false;
        }
        return true;
    }

    /** Gives the batch the next sequence, and completes its bytes. */
    void seal(ProducerBatch batch) {
        batch.seal(loop.codec(sender.queue().partition().topic()), seed, outstanding.stamp(batch.count()));
        sender.queue().sealed(batch);
    }

    /** The application was told that a batch in flight has failed. What follows the last one needs no new sequence. */
    void abandoned() {
        resealing &= !outstanding.isEmpty();
    }

    /** Takes all batches in flight back if the leader has rejected the first as misplaced, else none. */
    List<ProducerBatch> recallMisplaced() {
        List<ProducerBatch> unstored = resealing ? List.of() : outstanding.recallMisplaced();
        if (!unstored.isEmpty()) {
            succeeded();
            retryNow();
        }
        return unstored;
    }

    /** Takes all batches in flight back if none of them can be stored, else none. */
    List<ProducerBatch> recall() {
        List<ProducerBatch> unstored = outstanding.recall();
        if (!unstored.isEmpty()) {
            resealing = false;
        }
        return unstored;
    }
}
