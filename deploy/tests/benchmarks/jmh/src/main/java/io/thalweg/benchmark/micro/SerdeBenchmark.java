package io.thalweg.benchmark.micro;

import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.testing.FakeSchemas;
import io.thalweg.proto.v1.SubjectSummary;
import io.thalweg.serde.avro.AvroSerde;
import io.thalweg.serde.json.JsonSerde;
import io.thalweg.serde.protobuf.ProtobufSerde;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Each serde with a cached registry schema and without a registry. A value has three strings and two numbers. */
@State(Scope.Thread)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
public class SerdeBenchmark {

    private static final String TOPIC = "employees";
    private static final Employee ADA = new Employee(
            "Augusta Ada King", "Research and Development", "12 St James's Square, London SW1Y 4LB", 1815, 120_000);

    /** The value for JSON. */
    public record Employee(String name, String department, String address, int born, int salary) {}

    private record Case<T>(Serde<T> serde, T value) {
        byte[] serialize() {
            return serde.serialize(TOPIC, value);
        }
    }

    @Param({"avro", "protobuf", "json"})
    public String format = "";

    @Param({"false", "true"})
    public boolean registry;

    private Case<?> measured = new Case<>(Serdes.string(), "");

    /** Reused and backed by an accessible array, as the buffer of a consumer is. */
    private ByteBuffer bytes = ByteBuffer.allocate(0);

    /** Creates the serde, and fills its caches. */
    @Setup
    public void prepare() {
        measured = switch (format) {
            case "avro" -> avro();
            case "protobuf" -> protobuf();
            default -> json();
        };
        bytes = ByteBuffer.wrap(serialize());
        if (!measured.value().equals(deserialize())) {
            throw new IllegalStateException("the serde does not read what it wrote");
        }
    }

    private Case<?> avro() {
        Schema schema = SchemaBuilder.record("Employee")
                .fields()
                .requiredString("name")
                .requiredString("department")
                .requiredString("address")
                .requiredInt("born")
                .requiredInt("salary")
                .endRecord();
        GenericRecord value = new GenericRecordBuilder(schema)
                .set("name", ADA.name())
                .set("department", ADA.department())
                .set("address", ADA.address())
                .set("born", ADA.born())
                .set("salary", ADA.salary())
                .build();
        var plain = AvroSerde.of(schema);
        return new Case<>(registry ? plain.registry(new FakeSchemas()) : plain, value);
    }

    /** Borrows a generated message whose fields have the right types. */
    private Case<?> protobuf() {
        SubjectSummary value = SubjectSummary.newBuilder()
                .setSubject(ADA.name())
                .setMode(ADA.department())
                .setType(ADA.address())
                .setVersions(ADA.born())
                .setLatestId(ADA.salary())
                .build();
        var plain = ProtobufSerde.of(SubjectSummary.parser());
        return new Case<>(registry ? plain.registry(new FakeSchemas()) : plain, value);
    }

    private Case<?> json() {
        var plain = JsonSerde.of(Employee.class);
        return new Case<>(registry ? plain.registry(new FakeSchemas(), "{\"type\":\"object\"}") : plain, ADA);
    }

    @Benchmark
    public byte[] serialize() {
        return measured.serialize();
    }

    @Benchmark
    public @Nullable Object deserialize() {
        return measured.serde().deserialize(TOPIC, bytes.clear());
    }
}
