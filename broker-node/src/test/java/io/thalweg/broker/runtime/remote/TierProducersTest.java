package io.thalweg.broker.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.producer.RebuiltProducers;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.ChainHash;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.tier.AttachMarks;
import io.thalweg.broker.tier.BatchSource;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.SegmentProducers;
import io.thalweg.broker.tier.SegmentReader;
import io.thalweg.broker.tier.SegmentSizes;
import io.thalweg.broker.tier.SegmentWriter;
import io.thalweg.broker.tier.TierGarbage;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.broker.tier.TierLog;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each segment has one batch, and is written by another upload. */
final class TierProducersTest {
    private static final BatchSeed SEED = new BatchSeed(7, 7, 0);
    private static final PartitionUid UID = new PartitionUid(1);
    private static final TierKeys KEYS = new TierKeys("tier");
    private static final LogId LOG = new LogId(1);
    private static final int TRAILER_BYTES = 145;

    private final MemoryTierStore bucket = new MemoryTierStore();
    private final SegmentReader reader = new SegmentReader(bucket, KEYS, UID);
    private final MemoryLogStore store = new MemoryLogStore();
    private final RebuiltProducers expected = new RebuiltProducers();
    private TierRoot root = TierRoot.NONE;
    private long chain = ChainHash.EMPTY;

    @BeforeEach
    void createLog() {
        store.write(new LogChanges().create(LOG, SEED));
    }

    @Test
    void shouldFindAProducerOfHoursAgoWithTwoRequests() {
        upload(1, 0, 1);
        for (int sequence = 0; sequence < 100; sequence++) {
            upload(2, sequence, 10 + 10 * sequence);
        }
        int requests = bucket.requests();

        assertThat(recovered())
                .hasSize(2)
                .containsExactlyElementsOf(expected.rows().rows());
        assertThat(bucket.requests() - requests).isEqualTo(2);
    }

    @Test
    void shouldKeepTheProducersWhenAllSegmentsAreDeleted() {
        upload(1, 0, 1);
        SegmentProducers.keep(root, reader, bucket, KEYS.producers(UID, root.endOffset()));
        root = root.emptied();
        var garbage = new TierGarbage(bucket, KEYS, Map.of(), new AttachMarks().listing());
        var _ = garbage.sweep(UID, root, root, "");

        assertThat(bucket.objects()).containsOnlyKeys(KEYS.producers(UID, 1));
        assertThat(recovered())
                .hasSize(1)
                .containsExactlyElementsOf(expected.rows().rows());

        upload(2, 0, 2);
        assertThat(recovered())
                .hasSize(2)
                .containsExactlyElementsOf(expected.rows().rows());

        SegmentProducers.keep(root, reader, bucket, KEYS.producers(UID, root.endOffset()));
        root = root.emptied();
        var _ = garbage.sweepExpired(UID, root, root, "");

        assertThat(bucket.objects()).containsOnlyKeys(KEYS.producers(UID, 2));
        assertThat(recovered())
                .hasSize(2)
                .containsExactlyElementsOf(expected.rows().rows());
    }

    @Test
    void shouldNotCarryProducersForMoreThanADay() {
        for (int hour = 1; hour < 100; hour++) {
            upload(hour, 0, 60 * hour);
        }

        assertThat(recovered()).hasSize(25);
    }

    @ParameterizedTest
    @CsvSource({"true,0", "true,2", "false,0", "false,2"})
    void shouldReadTheBatchesAfterASegmentOfAnOlderReleaseOrACorruptTable(boolean older, int laterSegments) {
        upload(1, 0, 1);
        upload(2, 0, 1);
        String key = bucket.objects().lastKey();
        byte[] object = bucket.get(key);
        object[object.length - TRAILER_BYTES - 1]++;
        bucket.put(key, object);
        if (older) {
            removeLastTable();
        }
        for (int sequence = 0; sequence < laterSegments; sequence++) {
            upload(3, sequence, 2);
        }

        assertThat(recovered()).containsExactlyElementsOf(expected.rows().rows());
    }

    @Test
    void shouldOfferTheProducersOfTheLastSegmentBeforeReadingTheOthers() {
        upload(1, 0, 1);
        upload(2, 0, 1);
        removeLastTable();
        int before = bucket.requests();
        List<Integer> requests = new ArrayList<>();

        TierHistory.producers(new TierLog(root, reader), rows -> requests.add(bucket.requests() - before));

        assertThat(requests).as("the absent table, the index and the block").containsExactly(3);
    }

    private List<byte[]> recovered() {
        return TierHistory.producers(new TierLog(root, reader), partial -> {}).rows();
    }

    private void removeLastTable() {
        TierSegment.Layout layout = Objects.requireNonNull(root.last()).layout();
        int length = layout.dataBytes() + layout.indexBytes() + layout.directoryBytes() + TRAILER_BYTES;
        String key = bucket.objects().lastKey();
        bucket.put(key, bucket.get(key, 0, length));
    }

    private void upload(int producer, int sequence, int minute) {
        long offset = root.endOffset();
        RecordBatch batch = new BatchBuilder(SEED)
                .producer(producer, 0, sequence)
                .add(new byte[0], new byte[1], 0)
                .build();
        batch.stamp(offset, 5, TimeUnit.MINUTES.toMillis(minute));
        chain = batch.chainAfter(chain);
        store.write(new LogChanges().append(LOG, batch, chain));
        expected.add(batch);
        var writer = new SegmentWriter(root, reader, root.startOffset(), SegmentSizes.DEFAULT, () -> offset);
        writer.add(BatchSource.of(store, LOG), any -> false, offset, offset + 1).send(bucket, KEYS, UID);
        root = writer.root(chain);
    }
}
