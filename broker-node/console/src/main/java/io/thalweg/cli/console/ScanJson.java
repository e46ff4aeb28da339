package io.thalweg.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.thalweg.cli.terminal.Json;
import io.thalweg.proto.console.FoundRecord;
import io.thalweg.proto.console.NamedBytes;
import io.thalweg.proto.console.OffsetRange;
import io.thalweg.proto.console.ScanResponse;
import io.thalweg.proto.console.ScannedRange;
import java.io.ByteArrayOutputStream;
import tools.jackson.core.JsonGenerator;

/**
 * A step of a search in protobuf's JSON form. A download passes every record of a topic through it, and protobuf's own
 * printer, which uses reflection, takes ten times as long as the search.
 */
final class ScanJson {
    private ScanJson() {}

    static String write(ScanResponse response) {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = Json.generator(bytes)) {
            json.writeStartObject().writeArrayPropertyStart("ranges");
            response.getRangesList().forEach(range -> write(json, range));
            json.writeEndArray().writeEndObject();
        }
        return bytes.toString(UTF_8);
    }

    private static void write(JsonGenerator json, ScannedRange range) {
        json.writeStartObject();
        if (range.hasRest()) {
            write(json.writeName("rest"), range.getRest());
        }
        json.writeArrayPropertyStart("records");
        range.getRecordsList().forEach(record -> write(json, record));
        json.writeEndArray();
        if (range.hasReachedMillis()) {
            writeLong(json, "reachedMillis", range.getReachedMillis());
        }
        json.writeNumberProperty("scanned", range.getScanned()).writeArrayPropertyStart("skipped");
        range.getSkippedList().forEach(json::writeString);
        json.writeEndArray().writeEndObject();
    }

    private static void write(JsonGenerator json, OffsetRange range) {
        json.writeStartObject().writeNumberProperty("partition", range.getPartition());
        writeLong(json, "from", range.getFrom());
        writeLong(json, "to", range.getTo());
        json.writeNumberProperty("span", range.getSpan());
        if (range.hasWithoutIndex()) {
            json.writeBooleanProperty("withoutIndex", range.getWithoutIndex());
        }
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, FoundRecord record) {
        json.writeStartObject().writeNumberProperty("partition", record.getPartition());
        writeLong(json, "offset", record.getOffset());
        writeLong(json, "createMillis", record.getCreateMillis());
        writeLong(json, "appendMillis", record.getAppendMillis());
        if (record.hasKey()) {
            writeBytes(json, "key", record.getKey());
        }
        if (record.hasValue()) {
            writeBytes(json, "value", record.getValue());
        }
        json.writeArrayPropertyStart("headers");
        for (NamedBytes header : record.getHeadersList()) {
            json.writeStartObject().writeStringProperty("name", header.getName());
            writeBytes(json, "value", header.getValue());
            json.writeEndObject();
        }
        json.writeEndArray()
                .writeNumberProperty("keySize", record.getKeySize())
                .writeNumberProperty("valueSize", record.getValueSize())
                .writeNumberProperty("headerCount", record.getHeaderCount())
                .writeEndObject();
    }

    private static void writeLong(JsonGenerator json, String name, long value) {
        json.writeStringProperty(name, Long.toString(value));
    }

    private static void writeBytes(JsonGenerator json, String name, ByteString value) {
        json.writeBinaryProperty(name, value.toByteArray());
    }
}
