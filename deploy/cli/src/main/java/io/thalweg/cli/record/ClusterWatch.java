package io.thalweg.cli.record;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.TopicDescription;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a quiet topic from one that cannot be read: while nothing comes it asks about the topic now and then. When
 * there was no answer for too long it gives up, or says so and waits on, as whoever follows a topic for days wants it.
 * Not thread-safe.
 */
final class ClusterWatch {
    private static final long PAUSE_NANOS = Duration.ofSeconds(5).toNanos();
    private static final Duration WORTH_A_NOTE = Duration.ofSeconds(15);

    private final Supplier<? extends CompletableFuture<?>> question;
    private final Duration limit;
    private final boolean givesUp;
    private final Consumer<String> notes;
    private final Silence silence;
    private boolean noted;
    private long askedNanos;
    private @Nullable CompletableFuture<?> asked;

    /**
     * @param question fails with {@code TOPIC_NOT_FOUND} when the topic is gone
     * @param limit how long the cluster may be away, null for as long as it takes
     * @param notes told when the wait becomes long, and when it ends
     */
    ClusterWatch(
            Supplier<? extends CompletableFuture<?>> question,
            @Nullable Duration limit,
            Consumer<String> notes,
            long nowNanos) {
        this.question = question;
        this.limit = limit == null ? WORTH_A_NOTE : limit;
        this.givesUp = limit != null;
        this.notes = notes;
        this.silence = new Silence(this.limit, nowNanos);
        this.askedNanos = nowNanos;
    }

    /**
     * A topic that was deleted is gone, also if there is another one of its name by now.
     *
     * @throws ThalwegException if it is another one
     */
    static void requireSame(TopicDescription read, UUID now) {
        if (!read.topicId().equals(now)) {
            throw ThalwegException.of(
                    ErrorReason.TOPIC_NOT_FOUND,
                    "topic " + read.name() + " was deleted and recreated; run the command again to read the new topic");
        }
    }

    /** Records came. */
    void heard(long nowNanos) {
        silence.end(nowNanos);
        if (noted) {
            noted = false;
            notes.accept("the cluster is responding again");
        }
    }

    /**
     * Nothing came.
     *
     * @throws ThalwegException if there is no use in waiting on
     */
    void quiet(long nowNanos) {
        silence.goOn(nowNanos);
        if (asked != null && asked.isDone()) {
            take(asked, nowNanos);
            asked = null;
        }
        if (silence.isTooLong()) {
            String what = "the cluster has not responded for " + limit.toSeconds() + " s";
            if (givesUp) {
                throw ThalwegException.of(ErrorReason.UNREACHABLE, what);
            }
            if (!noted) {
                noted = true;
                notes.accept(what + "; still waiting (use --timeout to set a limit)");
            }
        }
        if (asked == null && nowNanos - askedNanos > Math.min(PAUSE_NANOS, limit.toNanos() / 2)) {
            askedNanos = nowNanos;
            asked = question.get();
        }
    }

    private void take(CompletableFuture<?> answer, long nowNanos) {
        try {
            answer.join();
            heard(nowNanos);
        } catch (CompletionException e) {
            ThalwegException failure = ThalwegException.from(e);
            if (failure.reason().kind() != ErrorReason.Kind.RETRIABLE) {
                throw failure;
            }
        }
    }
}
