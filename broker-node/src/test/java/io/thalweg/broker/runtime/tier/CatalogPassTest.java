package io.thalweg.broker.runtime.tier;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.CatalogWriter;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.SchemaChange;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.schema.CompressedText;
import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.SchemaType;
import io.thalweg.metadata.model.schema.StoredSchema;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CatalogPassTest {

    private static final UUID TIER = new UUID(5, 5);
    private static final long INTERVAL_MILLIS = 30_000;

    private final LaggingMetadata metadata = new LaggingMetadata(2, FeatureLevel.SUPPORTED);
    private final MemoryTierStore store = new MemoryTierStore();
    private long now;
    private final CatalogPass first = pass(1);

    @BeforeEach
    void enable() {
        metadata.elsewhere(new Command.FinaliseFeatures(FeatureLevel.SUPPORTED));
        metadata.elsewhere(new TierChange.Enable(new TierLocation("/tier", "", ""), TIER).command());
        run(first);
    }

    @Test
    void shouldCommitAnUnchangedClusterWithOnlyAHeartbeat() {
        run(first);
        run(first);
        run(first);
        List<String> before = catalogs();
        int requests = store.requests();
        long index = metadata.image().index();

        run(first);

        assertThat(committed()).isEqualTo(index);
        assertThat(store.requests()).as("a PUT, a LIST and a DELETE").isEqualTo(requests + 3);
        assertThat(before).containsAll(catalogs());
    }

    @Test
    void shouldCommitOnlyWhatIsStored() {
        long before = committed();
        createTopic("orders");
        first.run(metadata.image(), now, now);
        store.setDown(true);
        run(first);
        run(first);
        assertThat(committed()).isEqualTo(before);
        assertThat(first.overdueMillis()).isEqualTo(INTERVAL_MILLIS);

        store.setDown(false);
        ClusterImage image = metadata.image();
        run(first);

        assertThat(newest()).isEqualTo(image);
        assertThat(committed()).isEqualTo(image.index());
        assertThat(first.overdueMillis()).isZero();
    }

    @Test
    void shouldTakeOverFromAFencedBrokerThatKeepsWriting() {
        CatalogPass second = pass(2);
        createTopic("stale");
        ClusterImage stale = metadata.image();
        run(second);
        assertThat(newest().topics()).isEmpty();
        metadata.elsewhere(new Command.FenceBrokers(
                List.of(requireNonNull(stale.broker(new BrokerId(1))).identity())));
        for (String topic : List.of("a", "b", "c")) {
            createTopic(topic);
            run(second);
        }
        assertThat(catalogs()).hasSize(2);

        first.run(stale, now, now);

        assertThat(newest().topics()).hasSize(4);
        assertThat(newest().index()).isEqualTo(committed());
    }

    @Test
    void shouldRecognizeACopyOfAClusterThatWritesNoHeartbeats() {
        run(first);
        store.objects().keySet().retainAll(catalogs());
        List<String> catalogs = List.copyOf(store.objects().keySet());
        var copy = new LaggingMetadata(2, FeatureLevel.SUPPORTED);
        copy.elsewhere(new Command.FinaliseFeatures(FeatureLevel.SUPPORTED));
        copy.elsewhere(new TierChange.Enable(new TierLocation("/tier", "", ""), TIER).command());
        var pass = new CatalogPass(new BrokerId(1), TierSettings.defaults(null, Duration.ZERO), store, copy, () -> now);

        for (int i = 0; i < 20; i++) {
            now += INTERVAL_MILLIS;
            pass.run(copy.image(), now, now);
            copy.elsewhere(new Command.FinaliseFeatures(FeatureLevel.SUPPORTED));
        }

        assertThat(copy.image().index()).isGreaterThan(metadata.image().index());
        assertThat(requireNonNull(copy.image().tiering()).catalogIndex()).isZero();
        assertThat(store.objects().keySet()).containsExactlyElementsOf(catalogs);
        assertThat(pass.overdueMillis()).isPositive();

        store.objects().lastEntry().getValue()[10] ^= 1;
        now += INTERVAL_MILLIS;
        pass.run(copy.image(), now, now);
        assertThat(requireNonNull(copy.image().tiering()).catalogIndex()).isZero();

        store.objects().clear();
        now += INTERVAL_MILLIS;
        pass.run(copy.image(), now, now);
        assertThat(requireNonNull(copy.image().tiering()).catalogIndex()).isPositive();
    }

    @Test
    void shouldIgnoreADraftAndRejectACorruptCatalog() {
        var stored = store.objects().lastEntry();
        store.put(stored.getKey() + ".draft-1.tmp", new byte[1]);
        assertThat(newest().index()).isEqualTo(committed());

        stored.getValue()[10] ^= 1;

        assertThatThrownBy(this::newest).hasMessage(stored.getKey() + " fails its checksum");
    }

    @Test
    void shouldWriteNothingToADirectoryThatIsNotTheSharedOne() {
        var unmounted = new MemoryTierStore();
        var tier = new EnabledTierStore(metadata::image, location -> unmounted);

        assertThatThrownBy(() -> tier.put("segment", new byte[1])).hasMessageContainingAll("/tier", "Mount");
        assertThat(unmounted.objects()).isEmpty();

        unmounted.objects().putAll(store.objects());
        tier.put("segment", new byte[1]);
        assertThat(unmounted.objects()).containsKey("segment");
    }

    @Test
    void shouldUploadARegistryOnceAndKeepItForBothCatalogs() {
        for (String subject : List.of("a", "b", "c")) {
            register(subject);
            run(first);
        }
        assertThat(registries()).hasSize(2);
        var latest = store.objects().floorEntry(Collections.max(catalogs()));
        store.delete(latest.getKey());
        assertThat(newest().schemas().versionCount()).isEqualTo(2);
        store.put(latest.getKey(), latest.getValue());

        int puts = store.requests(MemoryTierStore.Request.PUT);

        createTopic("orders");
        run(pass(1));

        assertThat(store.requests(MemoryTierStore.Request.PUT)).isEqualTo(puts + 1);
        assertThat(registries()).hasSize(1);
        assertThat(newest().schemas()).isEqualTo(metadata.image().schemas());
    }

    @Test
    void shouldKeepTheRegistryOfACatalogThatAnotherWriterIsAboutToStore() {
        register("a");
        run(first);
        ClusterImage stale = metadata.image();
        register("b");
        run(first);
        var delayed = store.objects().floorEntry(Collections.max(catalogs()));
        store.delete(delayed.getKey());

        var writer = new CatalogWriter(store, 0);
        List<String> listed = Catalog.keys(store, TIER.toString());
        writer.write(stale, listed, now);
        writer.prune(listed, now, now);
        assertThat(newest()).isEqualTo(stale);
        store.put(delayed.getKey(), delayed.getValue());

        assertThat(newest().schemas().versionCount()).isEqualTo(2);
    }

    @Test
    void shouldReportADamagedRegistryAndReplaceAMissingOne() {
        register("a");
        run(first);
        String key = registries().get(0);
        byte[] content = store.get(key);
        byte[] changed = content.clone();
        changed[content.length / 2] ^= 1;
        String marker = Catalog.prefix(TIER.toString()) + "without-schemas";
        for (byte[] damaged : List.of(changed, new byte[0], Arrays.copyOf(content, 20))) {
            store.put(key, damaged);
            assertThatThrownBy(this::newest).hasMessageContainingAll(key, marker);
        }
        store.delete(key);
        assertThatThrownBy(this::newest).hasMessageContainingAll(key, marker);

        store.put(marker, new byte[0]);
        assertThat(newest().schemas().versionCount()).isZero();
        store.delete(marker);
        run(first);
        assertThat(newest().schemas().versionCount()).isOne();
    }

    @Test
    void shouldReplaceALostCatalogOfAnIdleCluster() {
        run(first);
        run(first);
        store.deleteAll(catalogs());

        run(first);

        assertThat(newest().index()).isEqualTo(committed());
    }

    private List<String> catalogs() {
        return store.list(Catalog.prefix(TIER.toString()) + "0", "", 10);
    }

    private void register(String subject) {
        UUID hash = new UUID(1, subject.hashCode());
        var schema = new StoredSchema(SchemaType.AVRO, CompressedText.of(subject), List.of(), hash, hash, 0);
        metadata.elsewhere(
                new SchemaChange.Register(subject, 0, SchemaConfig.Compatibility.BACKWARD, schema).command());
    }

    private List<String> registries() {
        return store.list(Catalog.prefix(TIER.toString()) + "schemas-", "", 10);
    }

    private CatalogPass pass(int broker) {
        return new CatalogPass(
                new BrokerId(broker), TierSettings.defaults(null, Duration.ZERO), store, metadata, () -> now);
    }

    private void run(CatalogPass pass) {
        now += INTERVAL_MILLIS;
        pass.run(metadata.image(), now, now);
    }

    private void createTopic(String name) {
        metadata.elsewhere(new Command.CreateTopic(
                new TopicId(new UUID(1, name.hashCode())),
                name,
                false,
                Map.of("min.insync.replicas", "1"),
                List.of(List.of(new BrokerId(2)))));
    }

    private long committed() {
        return requireNonNull(metadata.image().tiering()).catalogIndex();
    }

    private ClusterImage newest() {
        return requireNonNull(Catalog.newest(store, TIER.toString())).image();
    }
}
