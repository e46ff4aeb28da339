package io.thalweg.compatibility.registry;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.serde.avro.AvroSerde;
import io.thalweg.serde.json.JsonSerde;
import io.thalweg.serde.protobuf.ProtobufSerde;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import tools.jackson.core.type.TypeReference;

/**
 * Writes the schema files that the programs read, and creates the SDK's serdes from the same files. Version 2 adds the
 * field {@code team}. Version 3 is incompatible, because it turns {@code name} into a number.
 */
record EmployeeSchemas(Path directory, SchemaRegistry registry) {

    /** A serde, and the conversions between its values and nested maps. */
    record Version<T>(Serde<T> serde, Function<Map<?, ?>, T> fromMap, Function<T, Map<?, ?>> toMap) {}

    Version<GenericRecord> avro(int version) throws IOException {
        String text = """
                {"type": "record", "name": "Employee", "namespace": "hr", "fields": [
                  {"name": "name", "type": "%s"},
                  {"name": "address", "type":
                    {"type": "record", "name": "Address", "fields": [{"name": "city", "type": "string"}]}}%s]}
                """.formatted(
                        version == 3 ? "int" : "string",
                        version == 1 ? "" : ", {\"name\": \"team\", \"type\": \"string\", \"default\": \"\"}");
        save(version, text);
        Schema schema = new Schema.Parser().parse(text);
        return new Version<>(
                AvroSerde.of(schema).registry(registry), map -> toAvro(schema, map), EmployeeSchemas::fromAvro);
    }

    Version<Map<?, ?>> json(int version) throws IOException {
        String text = """
                {"$schema": "http://json-schema.org/draft-07/schema#", "title": "Employee", "type": "object",
                 "additionalProperties": false, "properties": {
                  "name": {"type": "%s"},
                  "address": {"type": "object", "properties": {"city": {"type": "string"}}}%s}}
                """.formatted(
                        version == 3 ? "integer" : "string", version == 1 ? "" : ", \"team\": {\"type\": \"string\"}");
        save(version, text);
        return new Version<>(
                JsonSerde.of(new TypeReference<Map<?, ?>>() {}).registry(registry, text), map -> map, map -> map);
    }

    /** The schema imports another file. {@code preamble} precedes the employee's message. */
    Version<DynamicMessage> protobuf(int version, String preamble) throws IOException, DescriptorValidationException {
        String header = "syntax = \"proto3\"; package hr;";
        Path imports = Files.createDirectories(directory.resolve("hr"));
        Files.writeString(imports.resolve("address.proto"), header + "message Address { string city = 1; }");
        save(
                version,
                header
                        + "import \"hr/address.proto\"; %s message Employee { %s name = 1; Address address = 2; %s }"
                                .formatted(
                                        preamble,
                                        version == 3 ? "int32" : "string",
                                        version == 1 ? "" : "string team = 3;"));
        Path timestamp =
                Files.createDirectories(directory.resolve("google/protobuf")).resolve("timestamp.proto");
        try (var source = DynamicMessage.class.getResourceAsStream("/google/protobuf/timestamp.proto")) {
            Files.write(timestamp, source.readAllBytes());
        }
        Path compiled = directory.resolve("v" + version + ".descriptors");
        Program.of("protoc", "--include_imports", "-I", directory, "-o", compiled, "v" + version)
                .run();
        List<FileDescriptor> files = new ArrayList<>();
        for (FileDescriptorProto file :
                FileDescriptorSet.parseFrom(Files.readAllBytes(compiled)).getFileList()) {
            files.add(FileDescriptor.buildFrom(
                    file,
                    files.stream()
                            .filter(earlier -> file.getDependencyList().contains(earlier.getName()))
                            .toArray(FileDescriptor[]::new)));
        }
        Descriptor type = files.get(files.size() - 1).findMessageTypeByName("Employee");
        return new Version<>(
                ProtobufSerde.of(DynamicMessage.getDefaultInstance(type).getParserForType())
                        .registry(registry),
                map -> toProtobuf(type, map),
                EmployeeSchemas::fromProtobuf);
    }

    private void save(int version, String text) throws IOException {
        Files.writeString(directory.resolve("v" + version), text);
    }

    private static GenericRecord toAvro(Schema schema, Map<?, ?> map) {
        GenericRecord record = new GenericData.Record(schema);
        for (Schema.Field field : schema.getFields()) {
            Object value = map.get(field.name());
            record.put(field.pos(), value instanceof Map<?, ?> nested ? toAvro(field.schema(), nested) : value);
        }
        return record;
    }

    private static Map<?, ?> fromAvro(GenericRecord record) {
        Map<String, Object> map = new HashMap<>();
        for (Schema.Field field : record.getSchema().getFields()) {
            Object value = record.get(field.pos());
            map.put(field.name(), value instanceof GenericRecord nested ? fromAvro(nested) : value);
        }
        return map;
    }

    private static DynamicMessage toProtobuf(Descriptor type, Map<?, ?> map) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            Object value = map.get(field.getName());
            message.setField(
                    field, value instanceof Map<?, ?> nested ? toProtobuf(field.getMessageType(), nested) : value);
        }
        return message.build();
    }

    private static Map<?, ?> fromProtobuf(DynamicMessage message) {
        Map<String, Object> map = new HashMap<>();
        message.getAllFields()
                .forEach((field, value) -> map.put(
                        field.getName(), value instanceof DynamicMessage nested ? fromProtobuf(nested) : value));
        return map;
    }
}
