package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.internal.batching.BatchSeed;
import io.thalweg.client.internal.batching.FetchedBatch;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.retry.Verdict;
import io.thalweg.client.internal.routing.ClusterView;
import io.thalweg.client.internal.routing.PartitionRoute;
import io.thalweg.client.internal.routing.TopicRoute;
import io.thalweg.client.internal.runtime.group.MissingPartition;
import io.thalweg.client.internal.runtime.port.FetchedData;
import io.thalweg.codec.retry.Backoff;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition from one start on: finds out where to begin, opens it at its leader, and opens it again at the next
 * offset whenever the leader moves or the stream breaks. An offset belongs to the topic that it was read from; when
 * another one has taken over the name, that one is read from its start. Belongs to the client's loop. After
 * {@link #stop} it does nothing.
 *
 * <p>The leader may redirect it to a follower. Any failure there leads back to the leader, whose errors alone count.
 */
final class PartitionFetch {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionFetch.class);
    private static final long UNKNOWN = -1;

    /** gRPC reports some broken connections as internal errors. A persistent internal error reaches the poll. */
    private static final int MAX_INTERNAL_RETRIES = 5;

    private final FetchSession session;
    private final TopicPartition partition;
    private final int generation;
    private final Backoff.Series backoff = Backoff.CLIENT_MILLIS.series();
    private final FetchMeters meters;
    private final ReplicaChoice replica;
    private final WaitWarnings waits;
    /** When the partition was opened, or its last data came while somebody observed. */
    private long wantedNanos;

    private StartAt start;
    private long nextOffset = UNKNOWN;
    private long positionEpoch = UNKNOWN;
    private long routeEpoch = UNKNOWN;
    /** The expired range that needs no report. Unknown after a lookup, which chooses among the remaining records. */
    private long acceptedExpiredEnd;
    /** The position is a log start at which nothing has arrived yet, so an expiry takes nothing from this consumer. */
    private boolean atEarliest;

    private @Nullable BrokerFetcher fetcher;
    private @Nullable UUID topicId;
    private @Nullable BatchSeed seed;
    private int subscription;
    private int begins;
    private int internalErrors;
    private boolean warning;
    private boolean pausing;
    private boolean stopped;
    private boolean asStored = true;
    private boolean allowUnverified = true;

    PartitionFetch(FetchSession session, TopicPartition partition, int generation, StartAt start) {
        this.session = session;
        this.partition = partition;
        this.generation = generation;
        this.start = start;
        this.meters = session.meters(partition.topic());
        this.replica = new ReplicaChoice(session.rack());
        this.waits = new WaitWarnings(partition, session.tierErrors());
    }

    /** Begins in the topic that has the name now, as soon as there is one. */
    void begin() {
        if (stopped) {
            return;
        }
        begins++;
        waits.clearTierError();
        topicId = null;
        nextOffset = UNKNOWN;
        TopicRoute topic = session.view().topic(partition.topic());
        ThalwegException missing = MissingPartition.in(session.view(), partition);
        if (topic != null && missing == null) {
            begin(topic.id());
        } else if (missing != null
                && !warning
                && (!session.isSubscribed() || missing.reason() == ErrorReason.FORBIDDEN)) {
            warning = true;
            session.loop().after(MissingPartition.GRACE_MILLIS, this::failIfMissing);
        }
    }

    private void failIfMissing() {
        warning = false;
        ThalwegException missing = MissingPartition.in(session.view(), partition);
        if (topicId == null && missing != null) {
            fail(missing);
        }
    }

    private void begin(UUID id) {
        topicId = id;
        seed = new BatchSeed(id, partition.partition());
        positionEpoch = UNKNOWN;
        acceptedExpiredEnd = 0;
        atEarliest = false;
        if (start instanceof StartAt.Offset at
                && at.topicId() != null
                && !at.topicId().equals(id)) {
            LOG.info("topic {} was deleted and recreated; {} is read from its start", partition.topic(), partition);
            start = new StartAt.Renewed();
        }
        switch (start) {
            case StartAt.Offset at -> {
                positionEpoch = at.positionEpoch();
                located(at.offset());
            }
            case StartAt.Asked asked -> ask(asked.position());
            case StartAt.Reset _ -> reset("there is no offset to start at", false);
            case StartAt.Committed _, StartAt.Rewound _, StartAt.Renewed _ -> askCommitted(id);
        }
    }

    void stop() {
        stopped = true;
        waits.clearTierError();
        leaveFetcher();
    }

    private void leaveFetcher() {
        BrokerFetcher from = fetcher;
        if (from != null) {
            fetcher = null;
            from.stop(subscription);
            session.release(from);
        }
    }

    private void ask(Position position) {
        UUID id = topicId;
        if (id != null) {
            acceptedExpiredEnd = position instanceof Position.AtOffset ? 0 : UNKNOWN;
            atEarliest = position instanceof Position.Earliest;
            then(session.locate(partition, id, position), found -> located(found.offset()));
        }
    }

    private void askCommitted(UUID id) {
        then(session.committed(partition, id), known -> {
            if (known == null && start instanceof StartAt.Rewound rewound) {
                start = rewound.origin();
                begin(id);
            } else if (known == null) {
                boolean late = session.isSubscribed() && session.lateTopics().contains(partition.topic());
                reset("the group has no committed offset", late || start instanceof StartAt.Renewed);
            } else {
                positionEpoch = known.leaderEpoch();
                located(known.offset());
            }
        });
    }

    /**
     * Goes on with the answer on the loop; begins again if it failed for now, or if the broker does not know the topic
     * as the metadata do.
     */
    private <T> void then(CompletableFuture<T> answer, java.util.function.Consumer<T> next) {
        int mine = begins;
        answer.whenComplete((value, failure) -> session.loop().execute(() -> {
            if (stopped || mine != begins) {
                return;
            }
            if (failure == null) {
                next.accept(value);
                return;
            }
            ThalwegException cause = ThalwegException.from(failure);
            waits.warn(BrokerError.from(cause));
            internalErrors = cause.reason() == ErrorReason.INTERNAL ? internalErrors + 1 : 0;
            if (internalErrors <= MAX_INTERNAL_RETRIES && isTemporary(BrokerError.from(cause))) {
                session.loop().after(backoff.next(), () -> {
                    if (mine == begins) {
                        begin();
                    }
                });
            } else {
                fail(cause);
            }
        }));
    }

    /**
     * {@code renewed}: whatever is in the topic is newer than what was read, so that {@code LATEST} skips nothing of
     * it.
     */
    private void reset(String why, boolean renewed) {
        OffsetReset policy = session.resetPolicy();
        if (policy == OffsetReset.FAIL) {
            fail(ThalwegException.of(
                    ErrorReason.OFFSET_OUT_OF_RANGE,
                    "no position in " + partition + ": " + why,
                    Map.of(
                            "topic", partition.topic(),
                            "partition", Integer.toString(partition.partition())),
                    null));
        } else {
            positionEpoch = UNKNOWN;
            ask(policy == OffsetReset.LATEST && !renewed ? Position.latest() : Position.earliest());
        }
    }

    private void fail(ThalwegException cause) {
        if (!stopped) {
            stop();
            session.failed(partition, generation, cause);
        }
    }

    private void located(long offset) {
        UUID id = topicId;
        if (id != null) {
            nextOffset = offset;
            backoff.reset();
            session.located(new FetchEntry.Located(partition, generation, offset, id));
            open();
        }
    }

    /** Opens the partition at its leader or follower, if it is known where to begin and who leads. */
    private void open() {
        UUID id = topicId;
        PartitionRoute route = session.view().route(partition);
        if (stopped || pausing || fetcher != null || nextOffset == UNKNOWN || id == null) {
            return;
        }
        if (route == null || route.address() == null) {
            return;
        }
        routeEpoch = route.leaderEpoch();
        BrokerAddress address =
                replica.isOnFollower() ? session.view().liveAddress(replica.follower()) : route.address();
        if (address == null) {
            fallBack("it is fenced or has no address");
            return;
        }
        BrokerFetcher to = session.fetcher(address);
        fetcher = to;
        wantedNanos = session.nowNanos();
        OpenOffset at = new OpenOffset(
                id, partition.partition(), nextOffset, positionEpoch, session.isolation(), asStored, allowUnverified);
        subscription = to.open(this, at, replica);
    }

    /** The leader ended the subscription, and named a follower in the consumer's rack. */
    void redirected(int brokerId) {
        leaveFetcher();
        LOG.debug("{} is read from the follower on broker {}", partition, brokerId);
        replica.redirected(brokerId, session.nowNanos());
        open();
    }

    /** Continues at the leader, and asks for a follower again later. */
    private void fallBack(String why) {
        LOG.info("{} is read from its leader instead of broker {}: {}", partition, replica.follower(), why);
        meters.retried();
        leaveFetcher();
        session.loop().after(replica.followerFailed(session.nowNanos()), () -> {
            replica.endFallback();
            leaveFetcher();
            open();
        });
        open();
    }

    /** The cluster has changed. */
    void viewChanged(ClusterView view) {
        if (stopped) {
            return;
        }
        TopicRoute topic = view.topic(partition.topic());
        if (topicId == null || topic == null || !topic.id().equals(topicId) || view.forbidden(topic.name()) != null) {
            topicChanged();
            return;
        }
        PartitionRoute route = view.route(partition);
        if (route != null && route.leaderEpoch() > routeEpoch && route.address() != null) {
            BrokerFetcher from = fetcher;
            if (from != null && (replica.isOnFollower() || !from.broker().equals(route.address()))) {
                leaveFetcher();
            }
            replica.leaderChanged();
            pausing = false;
        } else if (replica.isOnFollower() && view.liveAddress(replica.follower()) == null) {
            fallBack("it is fenced");
        }
        open();
    }

    /** There is no such topic yet or any more, it is another one, or the user may not see it. */
    private void topicChanged() {
        UUID before = topicId;
        if (before != null && nextOffset != UNKNOWN) {
            start = new StartAt.Offset(nextOffset, positionEpoch, before);
        }
        leaveFetcher();
        replica.leaderChanged();
        pausing = false;
        routeEpoch = UNKNOWN;
        begin();
    }

    void received(BrokerFetcher from, FetchedData data) {
        BatchSeed with = seed;
        if (with == null || stopped) {
            from.consumed(data.length());
            return;
        }
        if (data.unverified() && !FetchedBatch.checksumsMatch(data.bytes(), data.offset(), data.end(), with)) {
            from.consumed(data.length());
            fetchVerified(from);
            return;
        }
        backoff.reset();
        internalErrors = 0;
        atEarliest = false;
        waits.clearTierError();
        if (failsOnExpiry(data.expiredEnd())) {
            from.consumed(data.length());
            return;
        }
        try {
            int at = data.offset();
            long next = nextOffset;
            long epoch = positionEpoch;
            while (at < data.end()) {
                FetchedBatch batch = FetchedBatch.at(data.bytes(), at, data.end(), partition);
                Optional<String> codecFailure = session.codecs().kafkaCodecFailure(batch);
                if (asStored && codecFailure.isPresent()) {
                    from.consumed(data.length());
                    fetchConverted(codecFailure.get());
                    return;
                }
                next = batch.nextOffset();
                epoch = batch.leaderEpoch();
                at += batch.length();
            }
            nextOffset = next;
            positionEpoch = epoch;
            measure(from, data);
            session.received(new FetchEntry.Data(partition, generation, data, with, from));
        } catch (ThalwegException e) {
            from.consumed(data.length());
            fail(e);
        }
    }

    /** A scheduled job holds the log start, so the broker cannot report the expired records as out of range. */
    private boolean failsOnExpiry(long expiredEnd) {
        boolean missed = acceptedExpiredEnd != UNKNOWN && expiredEnd > Math.max(nextOffset, acceptedExpiredEnd);
        acceptedExpiredEnd = Math.max(acceptedExpiredEnd, expiredEnd);
        if (!missed) {
            return false;
        }
        return failsOn(new ExpiredRange(partition, nextOffset, expiredEnd, true));
    }

    private boolean failsOn(ExpiredRange lost) {
        OffsetReset policy = session.resetPolicy();
        if (policy == null || policy == OffsetReset.FAIL) {
            fail(lost.toException(session.groupName()));
            return true;
        }
        LOG.warn("{}; continuing as the reset policy {} allows", lost.describe(), policy);
        return false;
    }

    /** Records below {@code trimmedTo} were deleted on purpose, which is no loss. */
    private void outOfRange(BrokerError error) {
        long offset = nextOffset;
        long logStart = error.number("logStart");
        long lostFrom = Math.max(offset, error.number("trimmedTo"));
        // If the lookup fails, the fetch begins again here, and not at the original start.
        if (!atEarliest) {
            start = new StartAt.Offset(offset, positionEpoch, topicId);
        }
        nextOffset = UNKNOWN;
        waits.clearTierError();
        if (atEarliest && offset < logStart) {
            ask(Position.earliest());
        } else if (lostFrom < logStart) {
            if (!failsOn(new ExpiredRange(partition, lostFrom, logStart, false))) {
                reset(error.message(), false);
            }
        } else if (offset < logStart && session.resetPolicy() != OffsetReset.FAIL) {
            positionEpoch = UNKNOWN;
            located(logStart);
        } else {
            LOG.warn("{} has no offset {}: {}", partition, offset, error.message());
            reset(error.message(), false);
        }
    }

    /** Asks for the same batches again, so that the broker finds the damage and hands over to an intact replica. */
    private void fetchVerified(BrokerFetcher from) {
        LOG.warn(
                "{} sent a damaged batch of {} at or after offset {}; fetching it again",
                from.broker(),
                partition,
                nextOffset);
        meters.retried();
        allowUnverified = false;
        leaveFetcher();
        open();
    }

    /** Asks for the same batches again, and has the broker decompress and convert Kafka records from here on. */
    private void fetchConverted(String why) {
        LOG.warn("The broker converts the Kafka records of {}, which is slower, because {}", partition, why);
        meters.retried();
        asStored = false;
        leaveFetcher();
        open();
    }

    private void measure(BrokerFetcher from, FetchedData data) {
        meters.arrived(data.length());
        if (session.isObserved() && data.length() > 0) {
            long since = from.wantedNanos() - wantedNanos > 0 ? from.wantedNanos() : wantedNanos;
            meters.waited(
                    since,
                    FetchedBatch.at(data.bytes(), data.offset(), data.end(), partition)
                            .appendTime());
            wantedNanos = session.nowNanos();
        }
    }

    /** The broker, or the connection, ended the subscription. */
    void interrupted(BrokerError error) {
        BrokerFetcher from = fetcher;
        fetcher = null;
        if (from != null) {
            session.release(from);
        }
        if (stopped) {
            return;
        }
        if (replica.isOnFollower()) {
            fallBack(error.message());
            return;
        }
        if (error.reason() == ErrorReason.OFFSET_OUT_OF_RANGE) {
            outOfRange(error);
            return;
        }
        atEarliest = false; // Records may arrive and expire during an outage.
        waits.warn(error);
        if (isTemporary(error)) {
            meters.retried();
            session.hint(partition, error);
            pausing = true;
            session.loop().after(backoff.next(), () -> {
                pausing = false;
                open();
            });
        } else if (error.reason() == ErrorReason.FORBIDDEN && session.isSubscribed()) {
            failUnlessRevoked(error);
        } else {
            fail(error.toException());
        }
    }

    /** The group takes a partition from a member that may no longer read it, and the member goes on with the rest. */
    private void failUnlessRevoked(BrokerError error) {
        LOG.warn("{} is no longer read: {}", partition, error.message());
        stop();
        session.loop()
                .after(MissingPartition.GRACE_MILLIS, () -> session.failed(partition, generation, error.toException()));
    }

    /** Whether a topic or partition is missing is for the metadata to say: a single broker may be behind. */
    private static boolean isTemporary(BrokerError error) {
        return switch (error.reason()) {
            case TOPIC_NOT_FOUND, PARTITION_OUT_OF_RANGE, INTERNAL -> true;
            default -> Verdict.of(error) != Verdict.GIVE_UP;
        };
    }
}
