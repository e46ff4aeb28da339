package io.thalweg.broker.membership;

import io.thalweg.broker.membership.MetadataTransport.Channel;
import io.thalweg.metadata.model.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens session streams until the metadata leader accepts one. A hung voter never responds and a busy leader responds
 * late, so the next voter is asked while earlier streams stay open, at most one per voter. Confined to the executor.
 */
final class SessionSearch {
    private static final long NEXT_VOTER_MILLIS = 250;
    private static final long OPENING_MILLIS = 3_000;

    private final LeaderSearch order;
    private final ScheduledExecutorService executor;
    private final Function<Endpoint, Channel> opener;
    private final LongSupplier slackMillis;
    private final Map<Endpoint, Channel> opening = new HashMap<>();
    /** Null unless the search is running. */
    private @Nullable ScheduledFuture<?> nextStep;

    SessionSearch(
            LeaderSearch order,
            ScheduledExecutorService executor,
            Function<Endpoint, Channel> opener,
            LongSupplier slackMillis) {
        this.order = order;
        this.executor = executor;
        this.opener = opener;
        this.slackMillis = slackMillis;
    }

    /** Starts the search, or continues it without a pause. */
    void askNow() {
        order.shortenPauses();
        ask();
    }

    /** Starts or continues the search after a failure, at the given voter if there is a hint. */
    void askNext(@Nullable Endpoint hint) {
        order.failed(opening.containsKey(hint) ? null : hint);
        schedule(this::ask, order.pauseMillis());
    }

    private void ask() {
        Endpoint voter = order.nextExcept(opening.keySet());
        if (voter != null) {
            Channel channel = opener.apply(voter);
            opening.put(voter, channel);
            long timeoutMillis = OPENING_MILLIS + 2 * slackMillis.getAsLong();
            executor.schedule(() -> expire(voter, channel), timeoutMillis, TimeUnit.MILLISECONDS);
        }
        schedule(() -> askNext(null), NEXT_VOTER_MILLIS);
    }

    private void expire(Endpoint voter, Channel channel) {
        if (channel.equals(opening.get(voter))) {
            channel.cancel();
        }
    }

    private void schedule(Runnable step, long delayMillis) {
        suspend();
        nextStep = executor.schedule(step, delayMillis, TimeUnit.MILLISECONDS);
    }

    boolean isRunning() {
        return nextStep != null;
    }

    /** Forgets a stream that has ended. Returns false if the search had already given it up. */
    boolean onEnded(Endpoint voter, Channel channel) {
        return opening.remove(voter, channel);
    }

    /** Ends the search, because the voter has accepted the stream. Returns false if the search had given it up. */
    boolean onOpened(Endpoint voter, Channel channel) {
        if (!opening.remove(voter, channel)) {
            return false;
        }
        stop();
        order.prefer(voter);
        order.succeeded();
        return true;
    }

    void onVoters(List<Endpoint> voters) {
        order.voters(voters);
    }

    /** Opens no more streams. Those that are opening stay, because the leader may already have accepted one. */
    void suspend() {
        if (nextStep != null) {
            nextStep.cancel(false);
            nextStep = null;
        }
    }

    void stop() {
        suspend();
        List<Channel> unneeded = List.copyOf(opening.values());
        opening.clear();
        unneeded.forEach(Channel::withdraw);
    }
}
