package io.thalweg.broker.rpc.rest;

import com.google.protobuf.ByteString;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.HistoryRequest;
import io.thalweg.proto.v1.HistoryResponse;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.KeyAppendResponse;
import io.thalweg.proto.v1.KeyRecord;
import io.thalweg.proto.v1.LatestRequest;
import io.thalweg.proto.v1.LatestResponse;
import io.thalweg.proto.v1.ProduceRequest;
import io.thalweg.proto.v1.ProduceResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import tools.jackson.core.JsonGenerator;

/** Translates reads and conditional writes to and from {@code KeyService}. Invalid input throws. Pure. */
final class KeyRoutes {
    private static final int MAX_RECORDS = 1_000;
    private static final Pattern OFFSET = Pattern.compile("\\d{1,18}");
    private static final Pattern TOPIC_ID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /** A proxy may otherwise cache a 200 or a 404, and serve a stale read. */
    private static final Map<String, String> HEADERS =
            Map.of("Content-Type", "application/json", "Cache-Control", "no-store");

    /** Only HTTP has this reason, because an absent key is not an error of {@code Latest}. */
    private static final ByteString ABSENT = ByteString.copyFromUtf8(
            "{\"reason\":\"KEY_NOT_FOUND\",\"message\":\"The key has no record, or its last record is a tombstone.\"}");

    private KeyRoutes() {}

    static LatestRequest latest(RecordsTarget target) {
        return LatestRequest.newBuilder()
                .setTopic(target.name())
                .setKey(key(target))
                .build();
    }

    static HistoryRequest history(RecordsTarget target) {
        return HistoryRequest.newBuilder()
                .setTopic(target.name())
                .setKey(key(target))
                .setFromOffset(offset(target, "fromOffset").orElse(0L))
                .setMaxRecords(
                        target.text("maxRecords").map(KeyRoutes::maxRecords).orElse(MAX_RECORDS))
                .setTopicId(target.text("topicId").map(KeyRoutes::topicId).orElse(ByteString.EMPTY))
                .build();
    }

    /** Adds the target's condition to a write. The service rejects records with another key. */
    static KeyAppendRequest append(RecordsTarget target, ProduceRequest write) {
        for (String parameter : List.of("partition", "keyField")) {
            if (target.parameters().containsKey(parameter)) {
                throw RestException.invalid("With ifLast or ifAbsent, the parameter key decides the key and the"
                        + " partition of all records. Remove the parameter " + parameter + ".");
            }
        }
        if (write.getRecords().getRecordsCount() == 0) {
            throw RestException.invalid("With ifLast or ifAbsent, send at least one record.");
        }
        KeyAppendRequest.Builder append = KeyAppendRequest.newBuilder()
                .setTopic(target.name())
                .setKey(key(target))
                .addAllRecords(write.getRecords().getRecordsList());
        if (write.hasBaseCreateTimeMillis()) {
            append.setBaseCreateTimeMillis(write.getBaseCreateTimeMillis());
        }
        offset(target, "ifLast").ifPresent(append::setLastOffset);
        target.text("ifAbsent").ifPresent(text -> {
            if (!text.equals("true") || append.hasLastOffset()) {
                throw RestException.invalid("Set either ifAbsent=true or ifLast=OFFSET.");
            }
            append.setAbsent(true);
        });
        return append.build();
    }

    private static ByteString key(RecordsTarget target) {
        return Optional.ofNullable(target.parameters().get("key"))
                .orElseThrow(() -> RestException.invalid("This request needs the parameter key."));
    }

    private static Optional<Long> offset(RecordsTarget target, String parameter) {
        return target.text(parameter).map(text -> {
            if (!OFFSET.matcher(text).matches()) {
                throw RestException.invalid("The parameter " + parameter + " must be an offset, starting at 0.");
            }
            return Long.valueOf(text);
        });
    }

    private static int maxRecords(String text) {
        Integer count = RestCall.parseNumber(text);
        if (count == null || count < 1 || count > MAX_RECORDS) {
            throw RestException.invalid("The parameter maxRecords must be a number from 1 to " + MAX_RECORDS + ".");
        }
        return count;
    }

    private static ByteString topicId(String text) {
        if (!TOPIC_ID.matcher(text).matches()) {
            throw RestException.invalid("The parameter topicId must be the topicId of the previous page.");
        }
        return ByteString.copyFrom(new TopicId(UUID.fromString(text)).toBytes());
    }

    /** The records of an append have consecutive offsets in one partition. */
    static ProduceResponse stored(KeyAppendResponse appended) {
        return ProduceResponse.newBuilder()
                .setPartition(appended.getPartition())
                .setBaseOffset(appended.getBaseOffset())
                .build();
    }

    /** Reserves the memory at once, because the records may wait for the thread that encodes them. */
    static Supplier<RestResponse> record(LatestResponse found, LongPredicate memory) {
        if (!found.hasRecord()) {
            return () -> new RestResponse(404, HEADERS, ABSENT, () -> {});
        }
        reserve(List.of(found.getRecord()), memory);
        return () -> ok(json -> write(json, found.getPartition(), found.getRecord()));
    }

    static Supplier<RestResponse> page(HistoryResponse page, LongPredicate memory) {
        reserve(page.getRecordsList(), memory);
        return () -> ok(json -> {
            json.writeStartObject().writeArrayPropertyStart("records");
            page.getRecordsList().forEach(record -> write(json, page.getPartition(), record));
            json.writeEndArray();
            if (page.hasNextOffset()) {
                json.writeNumberProperty("nextOffset", page.getNextOffset());
            }
            TopicId topic = TopicId.fromBytes(page.getTopicId().toByteArray());
            json.writeStringProperty("topicId", topic.toString()).writeEndObject();
        });
    }

    private static void reserve(List<KeyRecord> records, LongPredicate memory) {
        long bytes = records.stream()
                .mapToLong(record -> Delivery.maxJsonBytes(record.getSerializedSize(), record.getHeadersList()))
                .sum();
        if (!memory.test(Math.min(Delivery.MEMORY_BYTES, bytes))) {
            throw RestException.overloaded();
        }
    }

    private static RestResponse ok(Consumer<JsonGenerator> content) {
        ByteString.Output body = ByteString.newOutput();
        try (JsonGenerator json = RestJson.MAPPER.createGenerator(body)) {
            content.accept(json);
        }
        return new RestResponse(200, HEADERS, body.toByteString(), () -> {});
    }

    private static void write(JsonGenerator json, int partition, KeyRecord record) {
        json.writeStartObject()
                .writeNumberProperty("partition", partition)
                .writeNumberProperty("offset", record.getOffset());
        Delivery.writeBytes(json, "value", record.hasValue() ? record.getValue() : null);
        Delivery.writeHeaders(json, record.getHeadersList());
        json.writeNumberProperty("timestamp", record.getTimestampMillis()).writeEndObject();
    }
}
