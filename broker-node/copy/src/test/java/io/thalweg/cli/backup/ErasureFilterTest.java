package io.thalweg.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchCheck;
import io.thalweg.broker.record.BatchRewrite;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.BatchValidator;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.ErasureMarks;
import io.thalweg.broker.record.KafkaBatchBuilder;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordHeader;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.record.TransactionalBatches;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class ErasureFilterTest {
    private static final LogName LOG = new LogName(new TopicPartition("people", 3), new UUID(1, 2));
    private static final BatchSeed SEED = new BatchSeed(1, 2, 3);
    private static final List<Codec> CODECS = List.of(Codec.values());
    private static final List<String> KEYS = List.of("", "ann", "bob");
    private static final long BASE = 10;
    private static final long EPOCH = 5;
    private static final long APPEND_MILLIS = 9_000;

    enum Origin {
        PLAIN,
        IDEMPOTENT,
        TRANSACTIONAL,
        LOG_APPEND_TIME,
        COPY
    }

    private record Erasure(ByteBuffer key, long epoch, long offset) {
        boolean erases(long recordOffset, PlainRecord record) {
            return key.equals(record.key()) && (epoch > EPOCH || (epoch == EPOCH && offset > recordOffset));
        }
    }

    @ParameterizedTest
    @EnumSource(Origin.class)
    void shouldKeepExactlyTheOtherRecords(Origin origin) {
        for (int seed = 0; seed < 60; seed++) {
            var random = new SplittableRandom(100L * seed + origin.name().hashCode());
            Codec codec = CODECS.get(seed % CODECS.size());
            NavigableMap<Long, PlainRecord> records = randomRecords(random, origin);
            RecordBatch batch = build(records, codec, origin);
            if (random.nextBoolean()) {
                long survivor = random.nextLong(BASE, batch.nextOffset());
                records.keySet().removeIf(offset -> offset != survivor && random.nextBoolean());
                batch = compact(batch, records);
            }
            long logStart = random.nextInt(3) == 0 ? random.nextLong(BASE, batch.nextOffset()) : 0;
            var filter = new ErasureFilter(LOG);
            for (int left = random.nextInt(1, 5); left > 0; left--) {
                var erasure = new Erasure(
                        bytes(KEYS.get(random.nextInt(KEYS.size()))),
                        EPOCH + random.nextInt(-1, 2),
                        BASE + random.nextInt(-2, 12));
                filter.addMark(mark(erasure, random.nextBoolean()));
                records.entrySet().removeIf(entry -> erasure.erases(entry.getKey(), entry.getValue()));
            }

            List<StoredBatch> result = filter.filter(logStart, List.of(ErasureFilter.stored(batch)));

            assertThat(restore(batch, result, logStart, Integer.MAX_VALUE))
                    .as("seed %d", seed)
                    .isEqualTo(records.tailMap(logStart));
        }
    }

    /** The batch is in epoch 5 and starts at offset 10. Each mark is that of ann, as epoch:offset. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the first record,                     ann bob bob, 0,  5:20,      11 12",
        "the last record,                      bob bob ann, 0,  5:20,      10 11",
        "all records,                          ann ann ann, 0,  5:20,      ''",
        "no record,                            bob bob bob, 0,  5:20,      10 11 12",
        "all records from the log start,       bob ann ann, 11, 5:20,      ''",
        "a log start inside the batch,         bob bob ann, 11, 5:20,      11",
        "a key rewritten after its mark,       ann bob ann, 0,  5:9,       10 11 12",
        "a key rewritten in a later epoch,     ann bob ann, 0,  4:20,      10 11 12",
        "a mark after a forced recovery,       ann bob ann, 0,  6:3,       11",
        "the newest mark is read first,        ann bob ann, 0,  5:20 5:9,  11",
        "the newest mark has the lower offset, ann bob ann, 0,  4:20 6:3,  11"
    })
    void shouldEraseOnlyWhatPrecedesAMark(String situation, String keys, long logStart, String marks, String kept) {
        var records = new TreeMap<Long, PlainRecord>();
        for (String key : keys.split(" ", -1)) {
            records.put(BASE + records.size(), new PlainRecord(bytes(key), bytes("value"), List.of(), 1));
        }
        RecordBatch batch = build(records, Codec.NONE, Origin.IDEMPOTENT);
        var filter = new ErasureFilter(LOG);
        for (String position : marks.split(" ", -1)) {
            String[] parts = position.split(":", -1);
            filter.addMark(mark(new Erasure(bytes("ann"), Long.parseLong(parts[0]), Long.parseLong(parts[1])), false));
        }

        List<StoredBatch> result = filter.filter(logStart, List.of(ErasureFilter.stored(batch)));

        List<String> offsets = restore(batch, result, logStart, Integer.MAX_VALUE).keySet().stream()
                .map(Object::toString)
                .toList();
        assertThat(String.join(" ", offsets)).as(situation).isEqualTo(kept);
    }

    @Test
    void shouldKeepMarksAndControlBatches() {
        RecordBatch commit = ControlRecords.transactionMarker(SEED, new TransactionMarker(7, 1, true));
        commit.stamp(BASE + 1, EPOCH, APPEND_MILLIS);
        List<StoredBatch> batches = List.of(
                mark(new Erasure(bytes("ann"), EPOCH, BASE), false),
                ErasureFilter.stored(commit),
                LogCut.gap(BASE + 2, BASE + 4));
        var filter = new ErasureFilter(LOG);
        filter.addMark(mark(new Erasure(bytes("ann"), EPOCH, 20), false));

        assertThat(filter.filter(0, batches)).isEqualTo(batches);
    }

    /** Small records are longer in Kafka's encoding, and the original may have the greatest length that is allowed. */
    @Test
    void shouldNotEnlargeALargeBatch() {
        var records = new TreeMap<Long, PlainRecord>();
        records.put(BASE, new PlainRecord(bytes("ann"), null, List.of(), 1));
        while (records.size() < 12_000) {
            records.put(BASE + records.size(), PlainRecord.of(null, new byte[100], 1));
        }
        RecordBatch batch = build(records, Codec.NONE, Origin.IDEMPOTENT);
        var filter = new ErasureFilter(LOG);
        filter.addMark(mark(new Erasure(bytes("ann"), EPOCH, batch.nextOffset()), false));

        List<StoredBatch> result = filter.filter(0, List.of(ErasureFilter.stored(batch)));

        assertThat(restore(batch, result, 0, batch.length())).isEqualTo(records.tailMap(BASE + 1));
    }

    /** Checks the batches that replace the original, and returns the records that a broker would store. */
    private static Map<Long, PlainRecord> restore(
            RecordBatch original, List<StoredBatch> result, long logStart, int maxBytes) {
        var records = new TreeMap<Long, PlainRecord>();
        long end = original.baseOffset();
        for (StoredBatch stored : result) {
            assertThat(stored.offset()).isGreaterThanOrEqualTo(end);
            end = stored.nextOffset();
            if (stored.control()) {
                assertThat(result).containsExactly(LogCut.gap(original.baseOffset(), original.nextOffset()));
                continue;
            }
            RecordBatch batch = ErasureFilter.copy(stored);
            assertThat(BatchValidator.validateFetched(batch, SEED, maxBytes)).isInstanceOf(BatchCheck.Sound.class);
            assertThat(List.of(stored.offset(), stored.nextOffset(), stored.leaderEpoch(), stored.appendTime()))
                    .containsExactly(batch.baseOffset(), batch.nextOffset(), EPOCH, APPEND_MILLIS);
            assertThat(inheritedFields(batch)).isEqualTo(inheritedFields(original));
            RecordBatch copy = batch.baseOffset() < logStart
                    ? CopiedBatches.copyFrom(logStart, batch, SEED)
                    : CopiedBatches.copy(batch, SEED);
            try (RecordWalk walk = RecordWalk.of(copy)) {
                while (walk.next()) {
                    records.put(walk.offset(), walk.toPlain());
                }
            }
        }
        assertThat(end).isEqualTo(original.nextOffset());
        return records;
    }

    /** Each offset keeps its sequence number, or in a copy its source offset. */
    private static List<Object> inheritedFields(RecordBatch batch) {
        return List.of(
                batch.codecId(),
                batch.leaderEpoch(),
                batch.appendTimeMillis(),
                batch.hasLogAppendTime(),
                batch.isTransactional(),
                batch.producerId(),
                batch.producerEpoch(),
                batch.baseSequence() < 0 ? RecordBatch.NO_PRODUCER : batch.baseSequence() - batch.baseOffset());
    }

    private static NavigableMap<Long, PlainRecord> randomRecords(SplittableRandom random, Origin origin) {
        var records = new TreeMap<Long, PlainRecord>();
        for (int left = random.nextInt(1, 9); left > 0; left--) {
            ByteBuffer key = random.nextInt(5) == 0 ? null : bytes(KEYS.get(random.nextInt(KEYS.size())));
            ByteBuffer value = random.nextInt(4) == 0 ? null : bytes("value".repeat(random.nextInt(40)));
            List<RecordHeader> headers = IntStream.range(0, random.nextInt(3))
                    .mapToObj(length -> new RecordHeader("trace", bytes("x".repeat(length))))
                    .toList();
            long millis = origin == Origin.LOG_APPEND_TIME ? APPEND_MILLIS : random.nextLong(5_000);
            records.put(BASE + records.size(), new PlainRecord(key, value, headers, millis));
        }
        return records;
    }

    private static RecordBatch build(Map<Long, PlainRecord> records, Codec codec, Origin origin) {
        BatchBuilder builder = new BatchBuilder(SEED).codec(codec);
        if (origin != Origin.PLAIN) {
            builder.producer(7, 2, 100);
        }
        records.values().forEach(builder::add);
        RecordBatch sent = builder.build();
        RecordBatch batch = switch (origin) {
            case PLAIN, IDEMPOTENT, COPY -> sent;
            // Fetches and reads of the tier remove the flag, because a broker copies no batch that has it.
            case TRANSACTIONAL -> TransactionalBatches.plain(transactional(sent));
            case LOG_APPEND_TIME -> requireNonNull(BatchRewrite.of(sent, SEED, codec, true, Integer.MAX_VALUE));
        };
        batch.stamp(BASE, EPOCH, APPEND_MILLIS);
        return origin == Origin.COPY ? CopiedBatches.copy(batch, SEED) : batch;
    }

    /** Sets attribute bit 4 and the checksum; see docs/design/protocols.md#batch-format. */
    private static RecordBatch transactional(RecordBatch batch) {
        ByteBuffer bytes = batch.bytes();
        bytes.putShort(1, (short) (bytes.getShort(1) | (1 << 4)));
        var crc = new CRC32C();
        crc.update(ByteBuffer.allocate(20).putLong(1).putLong(2).putInt(3).flip());
        crc.update(bytes.slice(0, 8));
        crc.update(bytes.slice(36, batch.length() - 36));
        bytes.putInt(32, (int) crc.getValue());
        batch.joinTransaction(1);
        return batch;
    }

    private static RecordBatch compact(RecordBatch batch, Map<Long, PlainRecord> survivors) {
        KafkaBatchBuilder builder = KafkaBatchBuilder.inPlaceOf(batch, SEED);
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (walk.next()) {
                if (survivors.containsKey(walk.offset())) {
                    builder.add(walk);
                }
            }
        }
        return builder.build(batch.lastOffset());
    }

    private static StoredBatch mark(Erasure erasure, boolean inherited) {
        var tombstone = new PlainRecord(erasure.key(), null, List.of(), 0);
        RecordBatch mark = inherited
                ? ErasureMarks.inherited(erasure.key(), SEED, 0)
                : ErasureMarks.mark(new BatchBuilder(SEED).add(tombstone).build(), SEED);
        mark.stamp(erasure.offset(), erasure.epoch(), APPEND_MILLIS);
        return ErasureFilter.stored(mark);
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }
}
