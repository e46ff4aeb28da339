package io.thalweg.cli.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.TopicDescription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ClusterWatchTest {
    private static final long SECOND = 1_000_000_000L;

    private CompletableFuture<?> answer = CompletableFuture.completedFuture("there");
    private final List<String> notes = new ArrayList<>();
    private ClusterWatch watch = new ClusterWatch(() -> answer, Duration.ofSeconds(60), notes::add, 0);

    private void quietFor(int fromSecond, int toSecond) {
        for (long second = fromSecond; second <= toSecond; second++) {
            watch.quiet(second * SECOND);
        }
    }

    @Test
    void shouldWaitForAQuietTopicAsLongAsTheClusterAnswers() {
        assertThatCode(() -> quietFor(1, 1_000)).doesNotThrowAnyException();
    }

    @Test
    void shouldGiveUpWhenTheClusterIsAwayForTooLong() {
        // given
        quietFor(1, 20);
        answer = CompletableFuture.failedFuture(ThalwegException.of(ErrorReason.UNREACHABLE, "no broker answers"));

        // when, then
        assertThatCode(() -> quietFor(21, 60)).doesNotThrowAnyException();
        assertThatThrownBy(() -> quietFor(61, 100)).hasMessageContaining("has not responded for 60 s");
    }

    /** A program that follows a topic for days outlives any outage. */
    @Test
    void shouldWaitOnWithANoteWhenNobodySetALimit() {
        // given
        watch = new ClusterWatch(() -> answer, null, notes::add, 0);
        answer = CompletableFuture.failedFuture(ThalwegException.of(ErrorReason.UNREACHABLE, "no broker answers"));

        // when, then
        assertThatCode(() -> quietFor(1, 10_000)).doesNotThrowAnyException();
        assertThat(notes).singleElement().asString().contains("has not responded for 15 s");

        // when, then
        watch.heard(10_001 * SECOND);
        watch.heard(10_002 * SECOND);
        assertThat(notes).hasSize(2).last().isEqualTo("the cluster is responding again");
    }

    @Test
    void shouldEndAtOnceWhenTheTopicIsDeleted() {
        answer = CompletableFuture.failedFuture(ThalwegException.of(ErrorReason.TOPIC_NOT_FOUND, "No topic t."));

        assertThatThrownBy(() -> quietFor(1, 12)).hasMessage("No topic t.");
    }

    @Test
    void shouldTakeANewTopicOfTheNameForAnother() {
        var read = new TopicDescription("t", new UUID(1, 1), false, Map.of(), List.of());
        var grown = new TopicDescription("t", new UUID(1, 1), false, Map.of("retention.ms", "7"), List.of());
        var anew = new TopicDescription("t", new UUID(1, 2), false, Map.of(), List.of());

        assertThatCode(() -> ClusterWatch.requireSame(read, grown.topicId())).doesNotThrowAnyException();
        assertThatThrownBy(() -> ClusterWatch.requireSame(read, anew.topicId()))
                .hasMessageContaining("topic t was deleted");
    }

    @Test
    void shouldNotTakeTheTimeThatItWasStoppedForSilence() {
        // given
        quietFor(1, 4);

        // when: Ctrl-Z, and an hour later fg
        assertThatCode(() -> quietFor(3_600, 3_610)).doesNotThrowAnyException();

        // then
        answer = new CompletableFuture<>();
        assertThatThrownBy(() -> quietFor(3_611, 3_700)).hasMessageContaining("has not responded for 60 s");
    }
}
