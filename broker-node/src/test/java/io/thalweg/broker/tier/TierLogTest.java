package io.thalweg.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.harness.Slow;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class TierLogTest {

    private final TieredLog tier = new TieredLog(4);

    @Test
    @Slow
    void shouldEqualTheLocalLogAfterAnyUploadsTrimsErasuresAndStaleSweeps() {
        for (int seed = 0; seed < 20; seed++) {
            runHistory(new TieredLog(1 + seed % 5), new Random(seed));
        }
    }

    private static void runHistory(TieredLog log, Random random) {
        long logStart = 0;
        for (int step = 0; step < 40; step++) {
            TierRoot before = log.root;
            TierRoot next;
            if (before.isEmpty() || random.nextBoolean()) {
                log.append(1 + random.nextInt(25), () -> 1 + log.local.end() + random.nextInt(100));
                next = log.upload();
            } else {
                logStart = Math.min(before.endOffset(), logStart + random.nextInt(30));
                var expiry = new TierExpiry(before, logStart, RetentionLimits.bySize(Long.MAX_VALUE), 0);
                boolean erase = random.nextBoolean();
                next = erase ? expiry.erase(log.reader, random.nextLong(), log::send) : expiry.expire(log.reader);
                assertThat(logStart - next.startOffset()).isBetween(0L, erase ? 1L : TieredLog.SEGMENT_OFFSETS - 1L);
            }
            log.sweep(before);
            log.root = random.nextInt(4) == 0 ? before.unchanged() : next;
            log.sweep(log.root);

            log.verify();
            assertThat(log.bucket.objects().keySet()).containsExactlyElementsOf(log.referencedKeys());
            assertFindsAllWithoutAnyOneObject(log);
            long end = log.root.endOffset();
            for (long time = logStart; time < end + 110; time += 7) {
                assertThat(log.log().offsetForTime(time, logStart).orElse(end))
                        .isEqualTo(log.store.offsetForTime(log.local.id(), time, logStart, end));
            }
        }
    }

    @Test
    void shouldNeedFewRequestsAmongThousandsOfSegments() {
        TieredLog large = new TieredLog(256);
        large.fill(2_100);

        assertThat(requests(large, () -> large.keyAt(9_000))).isEqualTo(2);
        assertThat(requests(
                        large,
                        () -> assertThat(large.log().offsetForTime(10_000, 0)).hasValue(9_000)))
                .isEqualTo(4);
        assertThat(requests(
                        large,
                        () -> assertThat(large.log().offsetForTime(99_000, 0)).isEmpty()))
                .isZero();
        assertThat(requests(large, () -> large.sweep(large.root))).isLessThan(20);
        assertThat(large.log().segmentsFrom(0))
                .hasSize(2_100)
                .allMatch(segment -> segment.layout().directoryBytes() < 40_000);

        large.root = new TierExpiry(large.root, 36, RetentionLimits.bySize(Long.MAX_VALUE), 0).expire(large.reader);
        assertThat(requests(large, () -> large.garbage.sweepExpired(TieredLog.UID, large.root, large.root, "")))
                .as("a listing of the segments, one of the marks, and three deletions")
                .isEqualTo(5);
    }

    private static void assertFindsAllWithoutAnyOneObject(TieredLog log) {
        List<TierSegment> segments = log.log().segmentsFrom(0);
        for (String key : log.referencedKeys()) {
            byte[] content = log.bucket.objects().remove(key);
            assertThat(log.log().segmentsFrom(0)).isEqualTo(segments);
            log.bucket.objects().put(key, content);
        }
    }

    private static int requests(TieredLog log, Runnable action) {
        int before = log.bucket.requests();
        action.run();
        return log.bucket.requests() - before;
    }

    @Test
    void shouldDetectAFlippedBitInEveryByteThatIsRead() {
        tier.fill(7);
        String key = tier.keyAt(83);
        TierSegment newest = tier.log().segmentAt(83);
        TierDirectory directory = tier.reader.directory(newest);
        TierSegment.Layout layout = newest.layout();
        byte[] object = Objects.requireNonNull(tier.bucket.objects().get(key));

        for (int i = 0; i < layout.dataBytes() + layout.indexBytes() + layout.directoryBytes(); i++) {
            object[i] ^= 1;
            if (i < layout.dataBytes() + layout.indexBytes()) {
                assertThatThrownBy(tier::verify)
                        .isInstanceOf(TierFailure.class)
                        .hasMessageContainingAll(key, "is corrupt");
            } else {
                assertThat(tier.reader.directory(newest)).isEqualTo(directory);
            }
            object[i] ^= 1;
        }
    }

    @Test
    void shouldUploadAndSweepWithoutAnyOneObjectAndBeCompleteWhenItReturns() {
        for (int lost = 0; lost < 10; lost++) {
            TieredLog log = new TieredLog(4);
            log.fill(lost + 1);
            Map.Entry<String, byte[]> newest = log.bucket.objects().pollLastEntry();

            log.fill(9);
            log.sweep(log.root);

            assertThat(log.bucket.objects()).hasSize(lost + 9);
            assertThatThrownBy(log::verify).hasMessageContainingAll(newest.getKey(), "is missing");
            log.bucket.put(newest.getKey(), newest.getValue());
            log.sweep(log.root);
            log.verify();
        }
    }

    /** The nonces are random, as those of release 0.4.0. There is no proof if the first lost segment ends a page. */
    @Test
    void shouldProveTheSegmentBeforeTwoLostOnesByTheChecksumOfTheLostDirectory() {
        for (int kept : List.of(4, 6, 8)) {
            TieredLog log = new TieredLog(4);
            log.fill(kept - 1);
            log.append(6, () -> 1);
            log.upload(); // Abandoned, with the same offsets and version as the next.
            log.root = log.upload();
            log.root = new TierExpiry(log.root, 12, RetentionLimits.bySize(Long.MAX_VALUE), 0).expire(log.reader);
            List<TierSegment> intact = log.log().segmentsFrom(0);
            log.fill(2);
            List<String> keys = log.referencedKeys();
            Supplier<TierLog> searching = () -> new TierLog(log.root, log.reader.searching());

            keys.subList(intact.size(), keys.size()).forEach(log.bucket::delete);
            assertThat(searching.get().segmentsFrom(0)).containsSequence(intact);

            log.bucket.delete(keys.get(intact.size() - 1));
            assertThat(searching.get().segmentAt(12L * kept - 1)).matches(Holes::isHole);
        }
    }

    @Test
    void shouldNotRebuildADirectoryFromACorruptTrailer() {
        tier.fill(4);
        int trailer = SegmentCodec.trailerPosition(tier.log().segmentAt(30));
        tier.bucket.delete(tier.keyAt(40));
        byte[] previous = Objects.requireNonNull(tier.bucket.objects().get(tier.keyAt(30)));
        previous[trailer + SegmentCodec.ENTRY_BYTES - 1] ^= 1;

        assertThatThrownBy(() -> tier.keyAt(20)).hasMessageContaining("to offset 48");
    }

    @Test
    void shouldDeleteNothingWhileAPageAndItsFallbackAreMissingAndRecoverWithTheSuggestedTrim() {
        tier.fill(10);
        tier.bucket.delete(tier.keyAt(30));
        tier.bucket.delete(tier.keyAt(40));

        tier.sweep(tier.root);
        assertThat(tier.bucket.objects()).hasSize(8);

        tier.root = new TierExpiry(tier.root, 48, RetentionLimits.bySize(Long.MAX_VALUE), 0).expire(tier.reader);
        tier.sweep(tier.root);
        tier.verify();
        assertThat(tier.bucket.objects()).hasSize(6);
    }

    @Test
    void shouldDeleteDraftsButNoForeignObjects() {
        tier.fill(1);
        String live = tier.keyAt(0);
        List<String> foreign =
                List.of("tier/1/notes.txt", live + ".bak", "other" + live, live.replace("/0000", "/9999"));
        foreign.forEach(key -> tier.bucket.put(key, new byte[1]));
        tier.bucket.put(live + ".draft-12.tmp", new byte[1]);

        tier.sweep(tier.root);

        assertThat(tier.bucket.objects().keySet()).hasSize(5).contains(live).containsAll(foreign);
    }

    @Test
    void shouldRefuseAGapAnOverlapAndBatchesThatHaveGone() {
        tier.fill(1);
        tier.append(6, () -> 1);
        for (long from : new long[] {10, 14}) {
            assertThatThrownBy(() -> tier.writer(0).add(tier.source, TieredLog.ABORTED, from, 24))
                    .isInstanceOf(SourceChangedException.class);
        }
        SegmentUpload upload = tier.writer(0).add(tier.source, TieredLog.ABORTED, 12, 24);
        tier.local.state(14, 24, 24);

        assertThatThrownBy(() -> tier.send(upload)).isInstanceOf(SourceChangedException.class);
        assertThat(tier.bucket.objects()).hasSize(1);
    }

    @Test
    void shouldNoticeAStoreThatKeepsOtherBytes() {
        tier.append(6, () -> 1);
        SegmentUpload upload = tier.writer(0).add(tier.source, TieredLog.ABORTED, 0, 12);
        TierStore zeroing = new MemoryTierStore() {
            @Override
            public void put(String key, Body body) {
                objects().put(key, new byte[(int) body.length()]);
            }
        };

        assertThatThrownBy(() -> upload.send(zeroing, TieredLog.KEYS, TieredLog.UID))
                .hasMessageContaining("differs");
    }

    /** Segments outlive releases, so a change of these bytes needs a new format version. */
    @Test
    void shouldKeepTheStoredFormat() {
        tier.fill(7);

        String key = tier.keyAt(83);
        byte[] object = tier.bucket.get(key);
        int bytesOfRelease04 = SegmentCodec.trailerPosition(tier.log().segmentAt(83)) + SegmentCodec.TRAILER_BYTES;
        assertThat(key + " " + SegmentCodec.crc(ByteBuffer.wrap(object, 0, bytesOfRelease04)))
                .isEqualTo("tier/1/00000000000000000072-1-f6b55bba28da1b7e 962057344");
        assertThat(SegmentCodec.crc(ByteBuffer.wrap(object))).isEqualTo(-641787043);
    }
}
