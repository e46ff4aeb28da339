package io.thalweg.benchmark.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.benchmark.cluster.IndexedSystem;
import io.thalweg.benchmark.cluster.KafkaPortSystem;
import io.thalweg.benchmark.cluster.KafkaSystem;
import io.thalweg.benchmark.cluster.NatsSystem;
import io.thalweg.benchmark.cluster.PeerSystem;
import io.thalweg.benchmark.cluster.ThalwegSystem;
import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.load.Workload.Span;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PlanTest {
    private final Catalogue catalogue = new Catalogue(true);
    private final ThalwegSystem thalweg = new ThalwegSystem();
    private final KafkaSystem kafka = new KafkaSystem("4");
    private final KafkaPortSystem port = new KafkaPortSystem(thalweg, kafka);

    private List<String> names(String... wanted) {
        return catalogue.named(List.of(wanted)).stream().map(Scenario::name).toList();
    }

    @Test
    void shouldChooseByNameBySectionAndByPattern() {
        assertThat(names("failover")).containsExactly("kill-leader", "kill-controller");
        assertThat(names("idle-1*", "LATENCY-1000")).containsExactly("latency-1000", "idle-1000p", "idle-10000p");
        assertThat(names()).hasSize(catalogue.all().size()).doesNotHaveDuplicates();
    }

    @Test
    void shouldRefuseANameThatMeansNothing() {
        assertThatThrownBy(() -> names("latency", "latencyy"))
                .hasMessageContaining("latencyy")
                .hasMessageContaining("latency-1000");
    }

    @Test
    void shouldOmitWhatASystemCannotRun() {
        assertThat(Plan.of(catalogue, List.of("transactions", "large-1kb-12p-os", "kill-leader"), List.of(port), 1))
                .extracting(step -> step.scenario().name())
                .containsExactly("transactions-32", "transactions-1");
    }

    @Test
    void shouldCompareCallsByKeyWithNatsAndIndexedWritesWithUnindexedOnes() {
        List<Step> steps = Plan.of(
                catalogue,
                List.of("key-lookup", "key-index-1kb"),
                List.of(thalweg, new IndexedSystem(thalweg), new NatsSystem(), kafka),
                1);

        assertThat(steps)
                .extracting(step -> step.system().title() + " "
                        + step.scenario()
                                .workload(step.system(), "t", new Span(0, 0))
                                .kind())
                .containsExactly(
                        "Thalweg LOOKUP",
                        "NATS LOOKUP",
                        "Thalweg UNINDEXED_PRODUCE",
                        "Key index INDEXED_PRODUCE",
                        "Kafka UNINDEXED_PRODUCE");
    }

    @Test
    void shouldCompareEachProgramOnlyWithItsPeers() {
        List<Step> steps = Plan.of(
                catalogue,
                List.of("node-consume-small", "node-work-small", "command-consume-small", "backup-small", "one-job-1"),
                List.of(
                        thalweg,
                        PeerSystem.kafkaJs(thalweg, Path.of(".")),
                        PeerSystem.kcat(thalweg),
                        new NatsSystem(),
                        kafka),
                1);

        assertThat(steps)
                .filteredOn(step -> !step.system().equals(thalweg))
                .extracting(Step::toString)
                .containsExactly("node-consume-small on KafkaJS, try 1", "command-consume-small on kcat, try 1");
        assertThat(steps).hasSize(7);
    }

    @Test
    void shouldWarmUpTheCodeThatAStepMeasures() {
        List<Step> steps = Plan.of(
                catalogue,
                List.of("consume-cold-1kb", "transactions-1", "listener-at-least-once"),
                List.of(thalweg),
                1);

        assertThat(steps)
                .extracting(step -> catalogue.warmUps(step).get(0).name())
                .containsExactly("consume-hot-1kb", "transactions-32", "listener-exactly-once");
    }

    @Test
    void shouldWarmUpTheMemoryOnlyForLargeUncompressedWrites() {
        assertThat(catalogue.named(List.of("single-100b", "large-1kb-12p", "large-1kb-12p-zstd")))
                .filteredOn(Scenario::fillsPageCache)
                .extracting(Scenario::name)
                .containsExactly("large-1kb-12p");
    }

    @Test
    void shouldReverseTheSystemsInEverySecondTry() {
        assertThat(Plan.of(catalogue, List.of("latency-1000"), List.of(thalweg, kafka), 3))
                .extracting(step -> step.system().title() + " " + step.attempt())
                .containsExactly("Thalweg 1", "Kafka 1", "Kafka 2", "Thalweg 2", "Thalweg 3", "Kafka 3");
    }

    @Test
    void shouldPublishThreeTriesOfEverythingAndRepeatTheExpensiveScenariosLast() {
        List<Step> steps = Plan.published(new Catalogue(false), kafka, 3);

        assertThat(steps)
                .doesNotHaveDuplicates()
                .allSatisfy(step -> assertThat(steps)
                        .filteredOn(other -> other.scenario().equals(step.scenario())
                                && other.system().equals(step.system()))
                        .extracting(Step::attempt)
                        .containsExactly(1, 2, 3));
        assertThat(steps)
                .extracting(Step::toString)
                .containsSubsequence(
                        "single-100b-5min on Kafka, try 3",
                        "first-minute on Kafka, try 2",
                        "consume-hot-1kb on Kafka, try 1",
                        "stored-100b on Thalweg, try 1",
                        "scale-10000p on Kafka, try 2");
        assertThat(port.brokers()).isSameAs(thalweg.brokers());
    }

    @Test
    void shouldPublishAScenarioWithoutTheSectionOfTheSameName() {
        assertThat(Plan.published(new Catalogue(false), kafka, 3))
                .extracting(step -> step.scenario().name())
                .contains("idle")
                .doesNotContain("idle-1000p", "idle-10000p");
    }

    @Test
    void shouldWarmUpWhileTheRateRisesOrTheCompilersWork() {
        SteadyState state = new SteadyState();

        assertThat(state.add(Map.of(Metric.RECORDS_PER_SECOND, 100.0))).isFalse();
        assertThat(state.add(Map.of(Metric.RECORDS_PER_SECOND, 100.0, Metric.COMPILER_CORES, 0.5)))
                .isFalse();
        assertThat(state.add(Map.of(Metric.RECORDS_PER_SECOND, 110.0))).isFalse();
        assertThat(state.add(Map.of(Metric.RECORDS_PER_SECOND, 112.0))).isTrue();
    }
}
