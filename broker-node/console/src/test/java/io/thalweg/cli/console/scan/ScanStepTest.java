package io.thalweg.cli.console.scan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Header;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.internal.batching.BatchEncoder;
import io.thalweg.client.internal.batching.BatchSeed;
import io.thalweg.client.internal.batching.FetchedBatch;
import io.thalweg.client.internal.batching.ProducerStamp;
import io.thalweg.client.internal.batching.RawRecord;
import io.thalweg.client.internal.batching.SealedBatch;
import io.thalweg.codec.compression.Codec;
import io.thalweg.proto.console.FoundRecord;
import io.thalweg.proto.console.OffsetRange;
import io.thalweg.proto.console.ScanRequest;
import io.thalweg.proto.console.ScanResponse;
import io.thalweg.proto.console.ScannedRange;
import io.thalweg.proto.v1.HistoryResponse;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class ScanStepTest {
    private static final int BASE_OFFSET_AT = 8;
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final BatchSeed SEED = new BatchSeed(new UUID(0, 0), 0);

    private final MemoryLog log = new MemoryLog();
    private final ScanRequest.Builder request = ScanRequest.newBuilder()
            .setTopic("orders")
            .setTopicId(ByteString.copyFrom(new byte[16]))
            .setLimit(7);
    private final List<String> skipped = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"", "aab", "ABAAB", "c"})
    void shouldFindEachMatchOnceAndInOrderInBothDirectionsWhateverTheCodecsAndSizes(String text) {
        Random random = new Random(1);
        List<Long> expected = new ArrayList<>();
        for (int batch = 0; batch < 60; batch++) {
            RawRecord[] records = new RawRecord[1 + random.nextInt(30)];
            for (int i = 0; i < records.length; i++) {
                String value = Integer.toBinaryString(random.nextInt(512))
                        .replace('0', 'a')
                        .replace('1', 'B');
                records[i] = record(value + " ".repeat(batch % 7 == 0 ? 3_000 : 50));
                if (value.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT))) {
                    expected.add(log.end + i);
                }
            }
            log.append(List.of(Codec.values()).get(batch % Codec.values().length), records);
        }
        request.setText(text);

        assertThat(search(false)).map(FoundRecord::getOffset).isEqualTo(expected);
        Collections.reverse(expected);
        assertThat(search(true)).map(FoundRecord::getOffset).isEqualTo(expected);
        assertThat(skipped).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"GZIP", "SNAPPY", "LZ4", "ZSTD"})
    void shouldTellOfABatchThatUnpacksToTooMuchAndGoOn(Codec codec) {
        log.append(codec, new RawRecord(null, new byte[BatchScan.MOST_UNPACKED_BYTES], Headers.empty(), 0));
        log.append(codec, record("small"));

        assertThat(search(false)).map(FoundRecord::getOffset).containsExactly(1L);
        assertThat(skipped).singleElement().asString().contains("offsets 0 to 0", "thalweg consume");
    }

    @Test
    void shouldFindEarlyTimestampsBehindLaterOnes() {
        for (long millis : new long[] {900, 100, 900, 200}) {
            log.append(Codec.NONE, new RawRecord(null, null, Headers.empty(), millis));
        }
        request.setUntilMillis(500);

        assertThat(search(false)).map(FoundRecord::getOffset).containsExactly(1L, 3L);
        assertThat(search(true)).map(FoundRecord::getOffset).containsExactly(3L, 1L);
    }

    @Test
    void shouldKeepOnlyTheFirstOfVeryManyHeaders() {
        Headers many = Headers.of(Collections.nCopies(50_000, new Header("h", new byte[0])));
        log.append(Codec.ZSTD, new RawRecord(null, null, many, 0));
        request.setValueFrom(0);

        FoundRecord found = search(false).get(0);

        assertThat(found.getHeadersList()).hasSize(1_000);
        assertThat(found.getHeaderCount()).isEqualTo(50_000);
    }

    @Test
    void shouldBoundAnAnswerWhateverIsAskedFor() {
        log.append(
                Codec.LZ4, Collections.nCopies(1_000, record("x".repeat(8_000))).toArray(RawRecord[]::new));
        request.setLimit(Integer.MAX_VALUE).addAllRanges(Collections.nCopies(50, all()));

        assertThat(new ScanStep(request.build(), log, () -> 0).run().getSerializedSize())
                .isBetween(1 << 10, 1 << 20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReturnEachWholeValueOnceInBoundedBulkSteps(boolean newestFirst) {
        log.append(
                Codec.ZSTD, Collections.nCopies(100, record("x".repeat(60_000))).toArray(RawRecord[]::new));
        log.append(Codec.ZSTD, Collections.nCopies(5_000, record("small")).toArray(RawRecord[]::new));
        request.setBulk(true).setLimit(Integer.MAX_VALUE);

        List<FoundRecord> found = search(newestFirst);

        assertThat(found).allMatch(record -> record.getValue().size() == record.getValueSize());
        assertThat(found.stream().map(FoundRecord::getOffset).toList())
                .isEqualTo(LongStream.range(0, 5_100)
                        .mapToObj(offset -> newestFirst ? 5_099 - offset : offset)
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFetchLittleMoreThanItReturns(boolean newestFirst) {
        for (int batch = 0; batch < 1_000; batch++) {
            log.append(
                    Codec.NONE, Collections.nCopies(20, record("x".repeat(100))).toArray(RawRecord[]::new));
        }
        log.quotaBytes = Integer.MAX_VALUE;
        request.setLimit(200);

        assertThat(search(newestFirst)).hasSize(20_000);
        assertThat(log.fetchedBytes).isLessThan(20_000 * 600);
    }

    @Test
    void shouldFindAnyOfSeveralKeys() {
        for (String key : List.of("a", "ab", "b", "c")) {
            log.append(Codec.NONE, new RawRecord(key.getBytes(UTF_8), null, Headers.empty(), 0), record("a"));
        }
        request.addKeys(ByteString.copyFromUtf8("a")).addKeys(ByteString.copyFromUtf8("b"));

        assertThat(search(false)).map(FoundRecord::getOffset).containsExactly(0L, 4L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFindWithTheIndexWhatAScanFindsAndReadOnlyThoseBatches(boolean newestFirst) {
        Random random = new Random(2);
        for (int batch = 0; batch < 200; batch++) {
            String keys = batch % 5 == 0 ? "abc" : "c";
            log.append(
                    Codec.NONE,
                    random.ints(4, 0, keys.length())
                            .mapToObj(at -> keyed(keys.substring(at, at + 1)))
                            .toArray(RawRecord[]::new));
        }
        request.addKeys(ByteString.copyFromUtf8("a")).addKeys(ByteString.copyFromUtf8("b"));
        List<FoundRecord> scanned = search(newestFirst);
        assertThat(log.lookups).as("a missing index is asked once").isOne();

        log.indexed = true;
        log.fetchedOffsets.clear();

        assertThat(search(newestFirst)).hasSizeGreaterThan(80).isEqualTo(scanned);
        assertThat(log.fetchedOffsets).allMatch(offset -> offset / 4 % 5 == 0);
    }

    @Test
    void shouldNotReadAPartitionToWhichTheKeyDoesNotBelong() {
        log.append(Codec.NONE, keyed("a"));
        log.indexed = true;
        request.addKeys(ByteString.copyFromUtf8("a"))
                .addRanges(all().toBuilder().setPartition(1));

        OffsetRange rest =
                new ScanStep(request.build(), log, () -> 0).run().getRanges(0).getRest();

        assertThat(rest.getFrom()).isEqualTo(rest.getTo());
        assertThat(log.fetchedOffsets).isEmpty();
    }

    @Test
    void shouldEndAStepWhenItsTimeIsOver() {
        log.append(Codec.NONE, record("one"));
        log.append(Codec.NONE, record("two"));
        request.setText("none").addRanges(all()).addRanges(all());
        AtomicLong nanos = new AtomicLong();

        ScanResponse answer = new ScanStep(request.build(), log, () -> nanos.addAndGet(1_000_000_000)).run();

        assertThat(answer.getRangesList()).map(ScannedRange::getScanned).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldGoOnWhenRetentionOvertakesIt(boolean newestFirst) {
        log.append(Codec.NONE, record("old"));
        log.append(Codec.NONE, record("new"));
        log.batches.remove(0L);

        assertThat(search(newestFirst)).map(FoundRecord::getOffset).containsExactly(1L);
        assertThat(skipped).singleElement().asString().contains("retention");
    }

    @Test
    void shouldPassTheHolesOfACompactedLog() {
        for (int hole : new int[] {1, 50_000, 3, 0}) {
            log.append(Codec.NONE, record("kept"));
            log.end += hole;
        }

        assertThat(search(false)).map(FoundRecord::getOffset).containsExactly(0L, 2L, 50_003L, 50_007L);
        assertThat(search(true)).map(FoundRecord::getOffset).containsExactly(50_007L, 50_003L, 2L, 0L);
    }

    @Test
    void shouldPassTheCompactedGapOfARecovery() {
        log.append(Codec.NONE, record("old"));
        log.end += 700_000_000_000L;
        log.append(Codec.NONE, record("new"));

        assertThat(search(true)).map(FoundRecord::getOffset).containsExactly(700_000_000_001L, 0L);
    }

    private List<FoundRecord> search(boolean newestFirst) {
        List<FoundRecord> found = new ArrayList<>();
        OffsetRange rest = all();
        for (int steps = 0; rest.getFrom() < rest.getTo(); steps++) {
            assertThat(steps).isLessThan(1_000);
            request.setNewestFirst(newestFirst).clearRanges().addRanges(rest);
            ScannedRange step =
                    new ScanStep(request.build(), log, () -> 0).run().getRanges(0);
            assertThat(step.getSerializedSize()).isLessThan(1_200_000);
            found.addAll(step.getRecordsList());
            skipped.addAll(step.getSkippedList());
            rest = step.getRest();
        }
        return found;
    }

    private OffsetRange all() {
        return OffsetRange.newBuilder().setTo(log.end).build();
    }

    private static RawRecord record(String value) {
        return new RawRecord(null, value.getBytes(UTF_8), Headers.empty(), 0);
    }

    private static RawRecord keyed(String key) {
        return new RawRecord(key.getBytes(UTF_8), null, Headers.empty(), 0);
    }

    /** It gives less than it is asked for, as a broker does under a quota. */
    private static final class MemoryLog implements TopicLog {
        private final NavigableMap<Long, byte[]> batches = new TreeMap<>();
        private final NavigableMap<Long, ByteString> keys = new TreeMap<>();
        private final List<Long> fetchedOffsets = new ArrayList<>();
        private long end;
        private boolean indexed;
        private int lookups;
        private int quotaBytes = 4_000;
        private long fetchedBytes;

        void append(Codec codec, RawRecord... records) {
            BatchEncoder encoder = new BatchEncoder(1 << 25);
            List.of(records).forEach(encoder::append);
            SealedBatch sealed = encoder.seal(codec, SEED, ProducerStamp.NONE);
            byte[] bytes = Arrays.copyOf(sealed.bytes(), sealed.length());
            ByteBuffer.wrap(bytes).putLong(BASE_OFFSET_AT, end);
            batches.put(end, bytes);
            for (RawRecord record : records) {
                keys.put(end++, record.key() == null ? ByteString.EMPTY : ByteString.copyFrom(record.key()));
            }
        }

        @Override
        public byte[] fetch(int partition, long offset, int maxBytes) {
            fetchedOffsets.add(offset);
            Long first = batches.floorKey(offset);
            if (first == null) {
                throw ThalwegException.of(ErrorReason.OFFSET_OUT_OF_RANGE, "deleted");
            }
            var bytes = new ByteArrayOutputStream();
            batches.tailMap(first).values().stream()
                    .dropWhile(batch ->
                            FetchedBatch.at(batch, 0, batch.length, PARTITION).nextOffset() <= offset)
                    .takeWhile(batch -> bytes.size() < Math.min(maxBytes, quotaBytes))
                    .forEach(bytes::writeBytes);
            fetchedBytes += bytes.size();
            return bytes.toByteArray();
        }

        @Override
        public long offsetOf(int partition, Position position) {
            return batches.firstKey();
        }

        @Override
        public @Nullable HistoryResponse history(ByteString key, long fromOffset, int maxRecords) {
            lookups++;
            List<Long> offsets = keys.tailMap(fromOffset).keySet().stream()
                    .filter(offset -> key.equals(keys.get(offset)))
                    .toList();
            var page = HistoryResponse.newBuilder();
            offsets.stream().limit(5).forEach(offset -> page.addRecordsBuilder().setOffset(offset));
            if (offsets.size() > 5) {
                page.setNextOffset(offsets.get(4) + 1);
            }
            return indexed ? page.build() : null;
        }
    }
}
