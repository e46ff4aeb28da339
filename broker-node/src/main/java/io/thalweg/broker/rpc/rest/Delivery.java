package io.thalweg.broker.rpc.rest;

import com.google.protobuf.ByteString;
import io.thalweg.proto.v1.ReceivedRecord;
import io.thalweg.proto.v1.RecordHeader;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Locked jobs on their way to an HTTP worker. A job that is not sent is unlocked, so it loses no attempt. */
record Delivery(List<ReceivedRecord> jobs, Consumer<List<ReceivedRecord>> unlock) {
    /**
     * The port's memory for serving requests. It holds a job of 15 MiB whose every byte needs an escape, or the largest
     * {@link BatchBody}.
     */
    static final int MEMORY_BYTES = 64 << 20;

    private static final int RECORD_OVERHEAD_BYTES = 320;
    private static final int HEADER_OVERHEAD_BYTES = 32;

    /** The longest JSON escape, that of a control character. */
    private static final int ESCAPE_BYTES = 6;

    /** Keeps the first jobs for whose JSON the port has memory. Throws a {@link RestException} if it can keep none. */
    static Delivery reserve(List<ReceivedRecord> jobs, LongPredicate memory, Consumer<List<ReceivedRecord>> unlock) {
        int kept = 0;
        // A job that exceeds all memory is sent alone.
        while (kept < jobs.size() && memory.test(Math.min(MEMORY_BYTES, maxJsonBytes(jobs.get(kept))))) {
            kept++;
        }
        unlock.accept(jobs.subList(kept, jobs.size()));
        if (kept == 0 && !jobs.isEmpty()) {
            throw RestException.overloaded();
        }
        return new Delivery(List.copyOf(jobs.subList(0, kept)), unlock);
    }

    private static long maxJsonBytes(ReceivedRecord job) {
        return maxJsonBytes(job.getSerializedSize(), job.getHeadersList());
    }

    static long maxJsonBytes(int recordBytes, List<RecordHeader> headers) {
        long bytes = RECORD_OVERHEAD_BYTES + 2L * recordBytes;
        for (RecordHeader header : headers) {
            bytes += HEADER_OVERHEAD_BYTES
                    + (long) ESCAPE_BYTES * header.getName().length();
        }
        return bytes;
    }

    RestResponse response() {
        ByteString.Output body = ByteString.newOutput();
        try (JsonGenerator json = RestJson.MAPPER.createGenerator(body)) {
            json.writeStartObject().writeArrayPropertyStart("records");
            jobs.forEach(job -> write(json, job));
            json.writeEndArray().writeEndObject();
        }
        return new RestResponse(200, RecordsResponses.HEADERS, body.toByteString(), withReceiptsOnly()::unlockAll);
    }

    /** A slow client must not keep the values in memory a second time. */
    private Delivery withReceiptsOnly() {
        return new Delivery(
                jobs.stream()
                        .map(job -> ReceivedRecord.newBuilder()
                                .setReceipt(job.getReceipt())
                                .build())
                        .toList(),
                unlock);
    }

    private void unlockAll() {
        unlock.accept(jobs);
    }

    private static void write(JsonGenerator json, ReceivedRecord job) {
        json.writeStartObject()
                .writeStringProperty("topic", job.getTopic())
                .writeNumberProperty("partition", job.getPartition())
                .writeNumberProperty("offset", job.getOffset());
        writeBytes(json, "key", job.hasKey() ? job.getKey() : null);
        writeBytes(json, "value", job.hasValue() ? job.getValue() : null);
        writeHeaders(json, job.getHeadersList());
        String receipt = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(job.getReceipt().toByteArray());
        json.writeNumberProperty("timestamp", job.getTimestampMillis())
                .writeStringProperty("receipt", receipt)
                .writeNumberProperty("attempt", job.getAttempt())
                .writeNumberProperty("deliveryCount", job.getDeliveryCount())
                .writeNumberProperty("lockMillis", job.getLockMillis())
                .writeBooleanProperty("suspect", job.getSuspect())
                .writeEndObject();
    }

    static void writeHeaders(JsonGenerator json, List<RecordHeader> headers) {
        json.writeArrayPropertyStart("headers");
        for (RecordHeader header : headers) {
            json.writeStartObject().writeStringProperty("name", header.getName());
            writeBytes(json, "value", header.getValue());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    static void writeBytes(JsonGenerator json, String name, @Nullable ByteString value) {
        if (value == null) {
            json.writeNullProperty(name);
            return;
        }
        byte[] bytes = value.toByteArray();
        if (value.isValidUtf8() && escapedBytes(bytes) <= 2L * bytes.length) {
            json.writeName(name).writeUTF8String(bytes, 0, bytes.length);
        } else {
            json.writeBinaryProperty(name + "Base64", bytes);
        }
    }

    /** Binary data such as a run of zeros is valid UTF-8, but would grow sixfold as text. */
    private static long escapedBytes(byte[] text) {
        long bytes = 0;
        for (byte each : text) {
            bytes += switch (each) {
                case '"', '\\', '\n', '\r', '\t', '\b', '\f' -> 2;
                default -> each >= 0 && each < ' ' ? ESCAPE_BYTES : 1;
            };
        }
        return bytes;
    }
}
