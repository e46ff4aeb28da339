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
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Each serde with a cached registry schema and without a registry. A value has three strings and two numbers. The two
 * serdes take short turns, because a machine's speed varies by more than their difference. The relative rate with the
 * registry is {@code plainNanos / registeredNanos}.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
public class SerdeBenchmark {

    private static final int VALUES_PER_TURN = 200;
    private static final String TOPIC = "employees";
    private static final Employee ADA = new Employee(
            "Augusta Ada King", "Research and Development", "12 St James's Square, London SW1Y 4LB", 1815, 120_000);

    /** The value for JSON. */
    public record Employee(String name, String department, String address, int born, int salary) {}

    /** The totals that JMH reports. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Times {
        public long values;
        public long plainNanos;
        public long registeredNanos;

        void add(long start, long middle, long end) {
            values += VALUES_PER_TURN;
            plainNanos += middle - start;
            registeredNanos += end - middle;
        }
    }

    private record Case<T>(Serde<T> plain, Serde<T> registered, T value) {
        byte[] serializePlain() {
            return plain.serialize(TOPIC, value);
        }

        byte[] serializeRegistered() {
            return registered.serialize(TOPIC, value);
        }
    }

    @Param({"avro", "protobuf", "json"})
    public String format = "";

    private Case<?> measured = new Case<>(Serdes.string(), Serdes.string(), "");

    // Reused and backed by an accessible array, as the buffer of a consumer is.
    private ByteBuffer plainBytes = ByteBuffer.allocate(0);
    private ByteBuffer registeredBytes = ByteBuffer.allocate(0);

    /** Creates the serdes, and fills their caches. */
    @Setup
    public void prepare() {
        measured = switch (format) {
            case "avro" -> avro();
            case "protobuf" -> protobuf();
            default -> json();
        };
        plainBytes = ByteBuffer.wrap(measured.serializePlain());
        registeredBytes = ByteBuffer.wrap(measured.serializeRegistered());
        if (!measured.value().equals(measured.registered().deserialize(TOPIC, registeredBytes))) {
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
        return new Case<>(plain, plain.registry(new FakeSchemas()), value);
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
        return new Case<>(plain, plain.registry(new FakeSchemas()), value);
    }

    private Case<?> json() {
        var plain = JsonSerde.of(Employee.class);
        return new Case<>(plain, plain.registry(new FakeSchemas(), "{\"type\":\"object\"}"), ADA);
    }

    /** The loops are separate, so that each call site sees one class, as in an application. */
    @Benchmark
    public void serialize(Times times, Blackhole sink) {
        long start = System.nanoTime();
        for (int i = 0; i < VALUES_PER_TURN; i++) {
            sink.consume(measured.serializePlain());
        }
        long middle = System.nanoTime();
        for (int i = 0; i < VALUES_PER_TURN; i++) {
            sink.consume(measured.serializeRegistered());
        }
        times.add(start, middle, System.nanoTime());
    }

    @Benchmark
    public void deserialize(Times times, Blackhole sink) {
        long start = System.nanoTime();
        for (int i = 0; i < VALUES_PER_TURN; i++) {
            sink.consume(measured.plain().deserialize(TOPIC, plainBytes.clear()));
        }
        long middle = System.nanoTime();
        for (int i = 0; i < VALUES_PER_TURN; i++) {
            sink.consume(measured.registered().deserialize(TOPIC, registeredBytes.clear()));
        }
        times.add(start, middle, System.nanoTime());
    }
}
