package io.thalweg.broker.runtime.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.MemoryTierStore.Request;
import io.thalweg.broker.tier.TierReplay;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster attaches 20 segments of another. */
final class AdoptionTest {
    private static final int RECORDS = 20 * TieredBroker.SEGMENT_BATCHES;
    private static final UUID OTHER_TIER = new UUID(9, 9);
    private static final TierLocation ORIGIN = new TierLocation("/origin", "", "");

    private final TieredProcess source = cluster();
    private final TieredProcess target = cluster();
    private final MemoryTierStore origin = new MemoryTierStore();

    AdoptionTest() {
        source.log.append(RECORDS);
        source.settle(Duration.ZERO);
        source.segments()
                .forEach(key -> origin.objects()
                        .put(key.replace(TieredProcess.TIER, OTHER_TIER.toString()), source.broker.bucket.get(key)));
        target.broker.bucket.connect(ORIGIN, origin);
    }

    @AfterEach
    void requireThatTheOriginWasOnlyRead() {
        assertThat(origin.requests(Request.PUT) + origin.requests(Request.DELETE))
                .isZero();
    }

    @Test
    void shouldCopyEachSegmentOnceAndThenNeedNoOrigin() {
        TieredBroker.Led log = attach();
        Partition outdated = log.partition();
        assertThat(warnings()).contains("/origin/" + OTHER_TIER, "1 partition)");

        target.settle(Duration.ZERO);

        assertThat(warnings()).isEmpty();
        assertThat(target.segments())
                .map(target.broker.bucket::get)
                .containsExactlyElementsOf(origin.objects().values());
        assertThat(origin.requests())
                .as("two for each block, and a few for each segment")
                .isLessThan(3 * RECORDS);
        origin.setDown(true);
        assertThat(read(target, log.partition())).isEqualTo(RECORDS);
        int requests = origin.requests();
        assertThat(read(target, outdated)).isEqualTo(RECORDS);
        assertThat(new TierReplay(target.broker.bucket, TieredProcess.TIER, outdated).missing())
                .isNull();
        assertThat(origin.requests()).isEqualTo(requests);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSaveTheOtherSegmentsAndStayAttachedWhileOneIsDamaged(boolean putBack) {
        String key = List.copyOf(origin.objects().keySet()).get(5);
        byte[] content = Objects.requireNonNull(origin.objects().get(key));
        content[40] ^= 1;
        TieredBroker.Led log = attach();

        target.settle(Duration.ZERO);

        assertThat(target.segments()).hasSize(19);
        assertThat(warnings()).contains("keep that location", "restored/0", "/origin/" + key, "to offset 60");
        if (putBack) {
            content[40] ^= 1;
        } else {
            log.trim(60);
        }
        target.settle(Duration.ofMinutes(putBack ? 16 : 0));
        assertThat(warnings()).isEmpty();
        assertThat(read(target, log.partition())).isEqualTo(putBack ? RECORDS : RECORDS - 60);
    }

    @Test
    void shouldLoseNothingIfTheOriginIsUnmountedDuringTheFirstUpload() {
        Map<String, byte[]> hidden = Map.copyOf(origin.objects());
        origin.objects().clear();
        TieredBroker.Led log = attach();
        log.append(30);
        target.settle(Duration.ZERO);
        assertThat(log.root().endOffset()).isEqualTo(RECORDS + 30);
        assertThat(warnings()).contains("cannot be copied");

        origin.objects().putAll(hidden);
        target.settle(Duration.ofHours(1));
        origin.setDown(true);
        target.settle(Duration.ofDays(8));

        assertThat(warnings()).isEmpty();
        assertThat(read(target, log.partition())).isEqualTo(RECORDS + 30);
    }

    @Test
    void shouldUploadOtherTopicsWhileTheOriginIsDownAndAcceptAManualCopyOfIt() {
        origin.setDown(true);
        TieredBroker.Led log = attach();
        log.append(30);
        target.settle(Duration.ZERO);
        target.log.append(1_600);
        // Eight segments in every second pass, which is the rate without failures.
        target.broker.run(40);
        assertThat(target.readTier()).isEqualTo(1_600);
        assertThat(warnings()).contains("the bucket is down");

        target.broker.bucket.objects().putAll(origin.objects());
        target.settle(Duration.ZERO);

        assertThat(warnings()).isEmpty();
        assertThat(read(target, log.partition())).isEqualTo(RECORDS + 30);
    }

    @Test
    void shouldUploadWithoutTheOriginOnceTheAdoptionHasBegun() {
        TieredBroker.Led log = attach();
        for (int pass = 0; pass < 1_000 && target.segments().isEmpty(); pass++) {
            target.step();
        }
        origin.setDown(true);

        log.append(30);
        target.settle(Duration.ZERO);

        assertThat(log.root().inheritance().isAttached()).isTrue();
        assertThat(log.storedStart).isEqualTo(RECORDS + 30);
    }

    @Test
    void shouldRestoreAClusterThatIsStillAttached() {
        TieredBroker.Led log = attach();
        log.append(30);
        for (int pass = 0; pass < 1_000 && log.root().inheritance().adoptedTo() < 50; pass++) {
            target.step();
        }
        origin.objects().pollFirstEntry();
        TieredProcess third = cluster();
        var second = new TierLocation("/second", "", "");
        third.broker.bucket.connect(ORIGIN, origin);
        third.broker.bucket.connect(second, target.broker.bucket);

        TieredBroker.Led again = third.broker.attach(sourceAt(second, log.partition()));

        assertThat(again.root().inheritance().origins()).hasSize(2);
        assertThat(new TierReplay(third.broker.bucket, TieredProcess.TIER, again.partition()).missing())
                .isNull();
        assertThat(read(third, again.partition())).isEqualTo(RECORDS + 30);
        third.settle(Duration.ZERO);
        origin.setDown(true);
        target.broker.bucket.setDown(true);
        assertThat(read(third, again.partition())).isEqualTo(RECORDS + 30);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepTheDeletedSegmentsOfTheSameClusterUntilTheyAreAdopted(boolean topicDeleted) {
        TierSource before = sourceAt(new TierLocation("/bucket", "", ""), source.log.partition());
        source.log.append(30);
        source.settle(Duration.ZERO);
        if (topicDeleted) {
            source.deleteTopic();
        } else {
            source.log.trim(RECORDS + 30);
        }
        TieredBroker.Led log = source.broker.attach(before);
        source.broker.partitions.remove(log);
        source.settle(Duration.ofDays(8));
        assertThat(source.segments()).as("only the inherited segments stay").hasSize(20);

        source.broker.partitions.add(log);
        source.settle(Duration.ZERO);

        assertThat(read(source, log.partition())).isEqualTo(RECORDS);
        assertThat(source.segments()).hasSize(20).allMatch(key -> key.contains("/2/"));
    }

    @Test
    void shouldDeleteOnlyItsCopiesWithTheTopic() {
        TieredBroker.Led log = attach();
        for (int pass = 0; pass < 1_000 && target.segments().isEmpty(); pass++) {
            target.step();
        }
        assertThat(target.segments()).isNotEmpty();

        target.broker.metadata.apply(new Command.DeleteTopic(log.id().topic()));
        target.settle(Duration.ZERO);

        assertThat(target.segments()).isEmpty();
        assertThat(warnings()).isEmpty();
    }

    private static TieredProcess cluster() {
        return TieredProcess.create(new MemoryTierStore(), TieredBroker.settings(null, Duration.ZERO));
    }

    private static TierSource sourceAt(TierLocation location, Partition partition) {
        return TierSource.of(location, UUID.fromString(TieredProcess.TIER), List.of(partition));
    }

    private TieredBroker.Led attach() {
        return target.broker.attach(TierSource.of(ORIGIN, OTHER_TIER, List.of(source.log.partition())));
    }

    private String warnings() {
        return String.join(
                "\n",
                AttachedOrigins.warnings(
                        target.broker.metadata.image(), new BrokerId(1), target.broker.pass.adoptionError()));
    }

    private static long read(TieredProcess cluster, Partition partition) {
        return TieredProcess.read(List.of(new TierReplay(cluster.broker.bucket, TieredProcess.TIER, partition)));
    }
}
