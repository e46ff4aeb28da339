package io.thalweg.broker.rpc.queue;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.queue.leader.PartitionLeaders;
import io.thalweg.broker.rpc.queue.leader.QueueFailures;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.codec.retry.Backoff;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Topic;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What this broker knows about where a group finds records in one topic. All calls of the group share it, so the cost
 * of waiting does not depend on their number. A partition is in one of three states:
 *
 * <ul>
 *   <li><b>Ready</b>: it may have records. Calls ask the ready partitions in turn.
 *   <li><b>Watched</b>: it had fewer records than a call asked for, and its leader will report new ones.
 *   <li><b>Paused</b>: a request failed. It is ready again after a back-off, or when its leader changes.
 * </ul>
 *
 * <p>For the router's thread.
 */
final class TopicCursor {
    private static final Logger LOG = LoggerFactory.getLogger(TopicCursor.class);

    private static final Backoff PAUSE_MILLIS = new Backoff(10, 500);

    /** Every so many turns ignore a preference for local partitions, in case the client cannot reach some broker. */
    private static final int FAIR_TURN_INTERVAL = 16;

    private final GroupId group;
    private final Topic topic;
    private final PartitionLeaders leaders;
    private final ScheduledExecutorService thread;
    private final List<Source> sources = new ArrayList<>();
    private final Set<Source> ready = new LinkedHashSet<>();
    private final Waiters waiters = new Waiters();

    private long localTurns;
    private int failing;
    private int sweepPosition;
    private int calls;
    private long lastUseNanos;
    private long lastTurn;
    private boolean closed;

    TopicCursor(GroupId group, Topic topic, PartitionLeaders leaders, ScheduledExecutorService thread) {
        this.group = group;
        this.topic = topic;
        this.leaders = leaders;
        this.thread = thread;
    }

    /** Follows new partitions and new leaders, and closes the cursor of a deleted topic. */
    void refresh(ClusterImage image) {
        Topic current = image.topic(topic.id());
        if (current == null) {
            close();
            return;
        }
        for (int index = 0; index < current.partitions().size(); index++) {
            Partition partition =
                    Objects.requireNonNull(image.partition(current.partitions().get(index)));
            if (index == sources.size()) {
                sources.add(new Source(new ShareKey(group, partition.id())));
            }
            sources.get(index).local = leaders.isLocal(image, partition.id());
            sources.get(index).follow(partition.leaderEpoch().value());
        }
    }

    void close() {
        closed = true;
        ready.clear();
        waiters.wakeAll();
    }

    boolean isClosed() {
        return closed;
    }

    String topicName() {
        return topic.name();
    }

    int partitions() {
        return sources.size();
    }

    void attach() {
        calls++;
    }

    void detach(long nowNanos) {
        calls--;
        lastUseNanos = nowNanos;
    }

    boolean isUnusedSince(long nanos) {
        return calls == 0 && lastUseNanos - nanos <= 0;
    }

    Waiters waiters() {
        return waiters;
    }

    boolean hasReady() {
        return !ready.isEmpty();
    }

    /** When a call last asked this topic, so that topics take turns too. */
    long lastTurn() {
        return lastTurn;
    }

    /** Returns the ready partition that was asked longest ago, if possible among those that this broker leads. */
    Source next(long turn, boolean preferLocal) {
        lastTurn = turn;
        Source next = ready.iterator().next();
        if (preferLocal && ++localTurns % FAIR_TURN_INTERVAL != 0) {
            next = ready.stream().filter(source -> source.local).findFirst().orElse(next);
        }
        ready.remove(next);
        ready.add(next);
        return next;
    }

    /** Returns up to so many partitions, continuing where the last sweep ended. */
    List<Source> sweep(int max) {
        List<Source> swept = new ArrayList<>();
        while (swept.size() < Math.min(max, sources.size())) {
            sweepPosition = (sweepPosition + 1) % sources.size();
            swept.add(sources.get(sweepPosition));
        }
        return swept;
    }

    /** Returns up to so many partitions whose leaders have not responded yet, as while they load the group's state. */
    List<Source> unreported(int max) {
        return sources.stream().filter(source -> !source.reported).limit(max).toList();
    }

    /** Wakes a waiting call if a partition is ready. A woken call must ask, or offer again. */
    void offer() {
        if (hasReady()) {
            waiters.wakeOne();
        }
    }

    /** Returns a failure if the last request to every partition failed, and otherwise null. */
    @Nullable
    Failure outage() {
        return failing > 0 && failing == sources.size() ? sources.get(0).failure : null;
    }

    /** One partition. */
    final class Source {
        private final ShareKey key;
        private long leaderEpoch = Long.MIN_VALUE;
        private boolean watched;
        private boolean reported;
        private @Nullable ScheduledFuture<?> pause;
        private @Nullable Failure failure;
        private final Backoff.Series pauseMillis = PAUSE_MILLIS.series();
        private boolean hadMore;
        private boolean local;

        private Source(ShareKey key) {
            this.key = key;
        }

        ShareKey key() {
            return key;
        }

        boolean isPaused() {
            return pause != null;
        }

        /** @param more whether the leader may have further records */
        void onResponse(boolean more) {
            reported = true;
            if (failure != null) {
                if (outage() != null) {
                    waiters.wakeAll();
                }
                failure = null;
                failing--;
                pauseMillis.reset();
                endPause();
            }
            if (!more) {
                ready.remove(this);
                watch();
            } else if (!closed) {
                ready.add(this);
                if (hadMore) {
                    // In addition to the call's own offer: a backlog doubles the number of active calls.
                    waiters.wakeOne();
                }
            }
            hadMore = more;
        }

        void onFailure(Failure cause) {
            reported = true;
            if (failure == null) {
                failing++;
                if (!QueueFailures.isTransient(cause) && !ReceiveCall.concernsGroup(cause)) {
                    int index = key.partition().index();
                    LOG.warn("Group {} cannot receive from {}-{}: {}", group, topic.name(), index, cause.message());
                }
            }
            failure = cause;
            hadMore = false;
            ready.remove(this);
            if (pause == null && !closed) {
                pause = thread.schedule(this::resume, pauseMillis.next(), TimeUnit.MILLISECONDS);
            }
        }

        private void follow(long epoch) {
            if (epoch == leaderEpoch) {
                return;
            }
            leaderEpoch = epoch;
            reported = false;
            watched = false;
            if (failure != null) {
                pauseMillis.reset();
                resume();
            } else if (!ready.contains(this)) {
                watch();
            }
        }

        private void endPause() {
            if (pause != null) {
                pause.cancel(false);
                pause = null;
            }
        }

        private void resume() {
            endPause();
            if (!closed && ready.add(this)) {
                waiters.wakeOne();
            }
        }

        private void watch() {
            if (watched || closed) {
                return;
            }
            watched = true;
            long epoch = leaderEpoch;
            leaders.watch(key)
                    .whenCompleteAsync(
                            (available, problem) -> {
                                if (epoch == leaderEpoch) {
                                    watched = false;
                                    onWatchEnd(problem == null && available, problem);
                                }
                            },
                            thread);
        }

        private void onWatchEnd(boolean available, @Nullable Throwable problem) {
            reported = true;
            if (problem != null) {
                onFailure(QueueFailures.of(problem, group));
            } else if (available && pause == null) {
                resume();
            } else if (pause == null && !ready.contains(this)) {
                watch();
            }
        }
    }
}
