package io.thalweg.compatibility.differential;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Record batches: builds those of a request from their description, and describes those of a response. */
final class Batches {
    private static final Set<String> OPTIONS = Set.of(
            "values",
            "keys",
            "header",
            "padding",
            "timestamp",
            "codec",
            "magic",
            "baseOffset",
            "producerId",
            "producerEpoch",
            "sequence",
            "transactional",
            "damage");
    private static final long DEFAULT_TIMESTAMP = 1_700_000_000_000L;
    private static final int CRC_POSITION = 17;
    private static final int ATTRIBUTES_POSITION = 21;
    private static final int COUNT_POSITION = 57;
    private static final int RECORDS_POSITION = 61;

    private Batches() {}

    /** Builds a list of batches, each with {@link #OPTIONS}. The records of a batch are 10 ms apart. */
    static MemoryRecords build(JsonNode descriptions, Variables variables) {
        List<ByteBuffer> batches = descriptions
                .valueStream()
                .map(batch ->
                        damage(batch(batch, variables), batch.path("damage").asString("none")))
                .toList();
        ByteBuffer all = ByteBuffer.allocate(
                batches.stream().mapToInt(ByteBuffer::remaining).sum());
        batches.forEach(all::put);
        return MemoryRecords.readableRecords(all.flip());
    }

    private static ByteBuffer batch(JsonNode batch, Variables variables) {
        if (!OPTIONS.containsAll(batch.propertyNames())) {
            throw new IllegalArgumentException(batch + " has an option that is not in " + OPTIONS);
        }
        boolean idempotent = batch.has("producerId");
        MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(1024),
                (byte) batch.path("magic").asInt(RecordBatch.CURRENT_MAGIC_VALUE),
                Compression.of(batch.path("codec").asString("none")).build(),
                TimestampType.CREATE_TIME,
                batch.path("baseOffset").asLong(0),
                RecordBatch.NO_TIMESTAMP,
                Long.parseLong(variables.expand(batch.path("producerId").asString("-1"))),
                (short) batch.path("producerEpoch").asInt(idempotent ? 0 : -1),
                batch.path("sequence").asInt(idempotent ? 0 : -1),
                batch.path("transactional").asBoolean(false),
                RecordBatch.NO_PARTITION_LEADER_EPOCH);
        Header[] headers = batch.has("header")
                ? new Header[] {new RecordHeader("h", bytes(batch.path("header"), 0))}
                : Record.EMPTY_HEADERS;
        for (int i = 0; i < batch.required("values").size(); i++) {
            builder.append(
                    batch.path("timestamp").asLong(DEFAULT_TIMESTAMP) + 10L * i,
                    bytes(batch.path("keys").path(i), 0),
                    bytes(batch.path("values").path(i), batch.path("padding").asInt(0)),
                    headers);
        }
        return builder.build().buffer();
    }

    private static byte @Nullable [] bytes(JsonNode text, int padding) {
        return text.isNull() || text.isMissingNode()
                ? null
                : (text.asString() + " ".repeat(padding)).getBytes(StandardCharsets.UTF_8);
    }

    private static ByteBuffer damage(ByteBuffer batch, String kind) {
        return switch (kind) {
            case "none" -> batch;
            case "checksum" -> batch.putInt(CRC_POSITION, ~batch.getInt(CRC_POSITION));
            case "truncated" -> batch.limit(batch.limit() - 1);
            case "count" -> withChecksum(batch.putInt(COUNT_POSITION, batch.getInt(COUNT_POSITION) + 1));
            case "control" -> withChecksum(batch.putShort(ATTRIBUTES_POSITION, (short) 0x20));
            case "payload" -> withChecksum(batch.put(RECORDS_POSITION, (byte) 0x7e));
            default -> throw new IllegalArgumentException("unknown damage " + kind);
        };
    }

    private static ByteBuffer withChecksum(ByteBuffer batch) {
        long checksum = Crc32C.compute(batch, ATTRIBUTES_POSITION, batch.limit() - ATTRIBUTES_POSITION);
        return batch.putInt(CRC_POSITION, (int) checksum);
    }

    /** Adds the complete batches to a response. Kafka may append part of another batch, which clients discard. */
    static void describe(MemoryRecords records, ObjectNode partition, Variables variables) {
        for (RecordBatch batch : records.batches()) {
            ObjectNode shown = JsonNodeFactory.instance.objectNode();
            long producerId = batch.producerId();
            shown.put("lastOffset", Long.toString(batch.lastOffset()))
                    .put("leaderEpoch", Integer.toString(batch.partitionLeaderEpoch()))
                    .put("codec", batch.compressionType().name)
                    .put("checksum", batch.isValid() ? "valid" : "invalid")
                    .put("timestampType", batch.timestampType().name)
                    .put("producerId", producerId < 0 ? "-1" : variables.placeholder("producer", "" + producerId))
                    .put("sequence", batch.producerEpoch() + "/" + batch.baseSequence())
                    .put("transactional", Boolean.toString(batch.isTransactional()));
            boolean appendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
            for (Record record : batch) {
                shown.put("record[" + record.offset() + "]", describe(record, appendTime));
            }
            partition.set("batch[" + batch.baseOffset() + "]", shown);
        }
    }

    private static String describe(Record record, boolean appendTime) {
        List<String> parts = new ArrayList<>();
        parts.add(appendTime ? "<time>" : Long.toString(record.timestamp()));
        parts.add(text(record.key()) + "=" + text(record.value()));
        Arrays.stream(record.headers()).forEach(header -> parts.add(header.key() + Arrays.toString(header.value())));
        return String.join(" ", parts);
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null ? "null" : "'" + Utils.utf8(bytes).strip() + "'";
    }
}
