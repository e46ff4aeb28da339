package io.thalweg.broker.metrics.named;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.metadata.model.TopicId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class NamedSeriesTest {

    private final AtomicBoolean shown = new AtomicBoolean(true);
    private final SeriesLimit limit = new SeriesLimit(2, shown::get);
    private final MetricsRegistry metrics = new MetricsRegistry();
    private final Map<TopicId, String> names = new HashMap<>();
    private final TopicTraffic traffic = new TopicTraffic(id -> Optional.ofNullable(names.get(id)), limit);

    @AfterEach
    void close() {
        metrics.close();
    }

    @Test
    void shouldSumUpTopicsBeyondTheLimitUntilADeletionMakesRoom() {
        metrics.add(traffic);
        List.of("a", "b", "c", "d", "a").forEach(this::produce);
        assertThat(series("thalweg_topic_produce_records_total"))
                .containsExactly("{topic='(other)'} 2.0", "{topic='a'} 2.0", "{topic='b'} 1.0");

        names.values().remove("a");
        assertThat(metrics.scrape()).doesNotContain("topic=\"a\"");
        produce("d");

        assertThat(series("thalweg_topic_produce_records_total"))
                .containsExactly("{topic='(other)'} 2.0", "{topic='b'} 1.0", "{topic='d'} 1.0");
    }

    @Test
    void shouldNameTheLargestLagsAndKeepTheSum() {
        lagOf(() -> CompletableFuture.completedFuture(sample(5, 900, 1, 70)));

        assertThat(series("thalweg_group_lag_records"))
                .containsExactly(
                        "{group='(other)',topic='(other)'} 6.0",
                        "{group='g70',topic='secret'} 70.0",
                        "{group='g900',topic='secret'} 900.0");
    }

    @Test
    void shouldHideNamesThatItKnewBefore() {
        metrics.add(traffic);
        produce("secret");
        lagOf(() -> CompletableFuture.completedFuture(sample(5, 7)));

        shown.set(false);

        assertThat(metrics.scrape()).doesNotContain("secret");
        assertThat(series("thalweg_group_lag_records")).containsExactly("{group='(other)',topic='(other)'} 12.0");
    }

    @Test
    void shouldShowTheSampleBeforeWhileOneIsLateAndBeginNoOther() {
        var samples = new ArrayDeque<>(
                List.of(CompletableFuture.completedFuture(sample(5)), new CompletableFuture<LagSample>()));
        lagOf(samples::remove);

        for (int scrape = 0; scrape < 3; scrape++) {
            assertThat(series("thalweg_group_lag_records")).containsExactly("{group='g5',topic='secret'} 5.0");
        }
    }

    @Test
    void shouldNameTheGroupsWithStalledMembersFirst() {
        LagSample sample = new LagSample(limit);
        List.of("a", "b", "c").forEach(group -> sample.addGroup(group, 9, 0));
        sample.addGroup("stuck", 2, 1);
        lagOf(() -> CompletableFuture.completedFuture(sample));

        assertThat(series("thalweg_group_stalled_members"))
                .containsExactly("{group='(other)'} 0.0", "{group='a'} 0.0", "{group='stuck'} 1.0");
    }

    @Test
    void shouldTakeAnyGroupName() {
        LagSample sample = new LagSample(limit);
        List.of("(other)", "ä\"\\", "third").forEach(group -> sample.addGroup(group, 1, 0));
        lagOf(() -> CompletableFuture.completedFuture(sample));

        assertThat(series("thalweg_group_members")).containsExactly("{group='(other)'} 2.0", "{group='ä\\'\\\\'} 1.0");
    }

    @Test
    void shouldSumTheBacklogOfTheOtherQueuesButNotTheirAges() {
        QueueSample sample = new QueueSample(limit);
        for (long n = 1; n <= 4; n++) {
            var partition = new ShareFigures(0, n, 0, 0, n * 1_000, 0, 0, 0, false);
            sample.add("q" + n, "secret", List.of(partition, partition), 0);
        }
        sample.add("leaderless", "secret", List.of(), 3);
        metrics.add(new QueueMeters(() -> CompletableFuture.completedFuture(sample), limit, Duration.ZERO));

        assertThat(series("thalweg_queue_backlog_records"))
                .containsExactly(
                        "{group='(other)',topic='(other)'} 6.0",
                        "{group='q3',topic='secret'} 6.0",
                        "{group='q4',topic='secret'} 8.0");
        assertThat(series("thalweg_queue_oldest_due_seconds"))
                .contains("{group='(other)',topic='(other)'} 2.0", "{group='q4',topic='secret'} 4.0");
        assertThat(metrics.scrape()).contains("thalweg_queue_unknown_partitions 3.0");

        shown.set(false);

        assertThat(metrics.scrape()).doesNotContain("secret");
        assertThat(series("thalweg_queue_oldest_due_seconds")).containsExactly("{group='(other)',topic='(other)'} 4.0");
    }

    private void produce(String topic) {
        TopicId id = new TopicId(new UUID(1, topic.hashCode()));
        names.put(id, topic);
        traffic.onAppended(id, 1, 100);
    }

    private void lagOf(Supplier<CompletableFuture<LagSample>> sampler) {
        metrics.add(new LagMeters(sampler, limit, Duration.ZERO));
    }

    private LagSample sample(long... lags) {
        LagSample sample = new LagSample(limit);
        LongStream.of(lags).forEach(lag -> sample.addTopic("g" + lag, "secret", lag));
        return sample;
    }

    private List<String> series(String name) {
        return metrics.scrape()
                .lines()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()).replace('"', '\''))
                .toList();
    }
}
