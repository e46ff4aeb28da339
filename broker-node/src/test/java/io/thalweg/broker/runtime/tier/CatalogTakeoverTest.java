package io.thalweg.broker.runtime.tier;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TopicId;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three active brokers, of which some cannot write to the bucket. */
final class CatalogTakeoverTest {
    private static final UUID TIER = new UUID(5, 5);

    private final LaggingMetadata metadata = new LaggingMetadata(3, FeatureLevel.SUPPORTED);
    private long now = -1_000_000;
    private int running;
    private int cutOffUpTo;
    private int catalogPuts;
    private final MemoryTierStore store = new MemoryTierStore() {
        @Override
        public void put(String key, Body body) {
            if (running <= cutOffUpTo) {
                throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "no route to the bucket");
            }
            catalogPuts += key.contains("owner-") ? 0 : 1;
            super.put(key, body);
        }
    };
    private final List<CatalogPass> passes = Arrays.asList(pass(1), pass(2), pass(3));

    @BeforeEach
    void enable() {
        metadata.elsewhere(new Command.FinaliseFeatures(FeatureLevel.SUPPORTED));
        metadata.elsewhere(new TierChange.Enable(new TierLocation("/tier", "", ""), TIER).command());
        run(600, 1, 2, 3);
    }

    @Test
    void shouldStandInByRankUntilTheFirstBrokerWritesAgain() {
        assertThat(catalogPuts).as("the catalog, and the record of its commit").isEqualTo(2);

        cutOffUpTo = 1;
        assertCatalogedWithin(95, 2);
        assertCatalogedWithin(35, 2);
        assertThat(passes.get(0).overdueMillis()).isPositive();

        cutOffUpTo = 2;
        assertCatalogedWithin(125, 3);

        cutOffUpTo = 0;
        assertCatalogedWithin(35, 1);
        assertThat(passes).map(CatalogPass::overdueMillis).containsOnly(0L);
    }

    @Test
    void shouldSupersedeTheCatalogOfAStandInEvenIfNothingSeemsChanged() {
        run(100, 2, 3);
        long index = metadata.image().index();

        run(1, 1);

        assertThat(newest().index()).isEqualTo(index);
    }

    @Test
    void shouldLetARestartedBrokerUploadAsSoonAsARunningOneHasCheckedTheBucket() {
        restartFirstBroker();

        run(5, 1);
        assertThat(passes.get(0).ownsTier()).isFalse();

        run(2, 1, 2, 3);
        assertThat(passes.get(0).ownsTier()).isTrue();
        assertCatalogedWithin(35, 1);
    }

    @Test
    void shouldNotReportACopyWhenAnotherBrokerCommitsDuringTheListing() {
        restartFirstBroker();
        CatalogPass restarted = passes.get(0);
        ClusterImage beforeListing = metadata.image();
        run(2, 2, 3);

        restarted.run(beforeListing, 1, 1);
        now += 1_000;

        assertThat(restarted.ownsTier()).isFalse();
        assertThat(restarted.explain(new UploadFigures(0, 0, "")).lastError()).isEmpty();
        assertCatalogedWithin(65, 1);
        assertThat(restarted.ownsTier()).isTrue();
    }

    private void restartFirstBroker() {
        var id = new BrokerId(1);
        metadata.elsewhere(new Command.RegisterBroker(new BrokerRegistration(
                id,
                new UUID(9, 9),
                new UUID(1, 1),
                new TreeMap<>(),
                "",
                RestartKind.LOSSY,
                BrokerEpoch.NONE,
                0,
                List.of(),
                FeatureLevel.SUPPORTED)));
        metadata.elsewhere(new Command.ActivateBroker(
                requireNonNull(metadata.image().broker(id)).identity()));
        passes.set(0, pass(1));
    }

    private CatalogPass pass(int id) {
        return new CatalogPass(
                new BrokerId(id), TierSettings.defaults(null, Duration.ZERO), store, metadata, () -> now);
    }

    private void assertCatalogedWithin(int seconds, int writer) {
        String name = "topic" + now;
        metadata.elsewhere(new Command.CreateTopic(
                new TopicId(new UUID(1, now)),
                name,
                false,
                Map.of("min.insync.replicas", "1"),
                List.of(List.of(new BrokerId(2)))));
        long index = metadata.image().index();

        run(seconds, 1, 2, 3);

        assertThat(newest().topic(name)).isNotNull();
        assertThat(requireNonNull(metadata.image().tiering()).catalogIndex()).isGreaterThanOrEqualTo(index);
        assertThat(passes).map(CatalogPass::committedLast).containsExactly(writer == 1, writer == 2, writer == 3);
    }

    private void run(int seconds, int... brokers) {
        for (int second = 0; second < seconds; second++) {
            now += 1_000;
            for (int broker : brokers) {
                running = broker;
                passes.get(broker - 1).run(metadata.image(), 1, 1);
            }
        }
    }

    private ClusterImage newest() {
        return requireNonNull(Catalog.newest(store, TIER.toString())).image();
    }
}
