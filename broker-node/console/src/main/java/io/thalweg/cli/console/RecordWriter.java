package io.thalweg.cli.console;

import com.google.protobuf.ByteString;
import io.thalweg.cli.payload.EncodingBudget;
import io.thalweg.cli.payload.PayloadCodec;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Header;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.schema.ResolvedSchema;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.proto.console.Encoding;
import io.thalweg.proto.console.NewRecord;
import io.thalweg.proto.console.RecordPlace;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Produces a record that a user has typed, with the encoder of {@code produce --value-format schema}. Thread-safe. */
final class RecordWriter {
    // The encoder runs in a broker, on a schema and a document that users have written.
    private static final int MAX_JSON_BYTES = 64 << 10;
    private static final long MAX_STEPS = 200_000;

    private final Bulkhead encoding = new Bulkhead(1, Duration.ofSeconds(5));

    private record Part(String name, ByteString bytes, Encoding encoding, String message) {}

    RecordPlace produce(ThalwegClient client, NewRecord given) {
        String topic = ClientWork.topic(given.getTopic());
        List<Header> headers = given.getHeadersList().stream()
                .map(header -> new Header(header.getName(), header.getValue().toByteArray()))
                .toList();
        var key = new Part("key", given.getKey(), given.getKeyEncoding(), given.getKeyMessage());
        var value = new Part("value", given.getValue(), given.getValueEncoding(), given.getValueMessage());
        var record = new ProducerRecord<byte[], byte[]>(
                topic,
                given.hasPartition() ? given.getPartition() : ProducerRecord.ANY_PARTITION,
                given.hasKey() ? bytesOf(client.schemas(), given, key) : null,
                given.hasValue() ? bytesOf(client.schemas(), given, value) : null,
                Headers.of(headers),
                ProducerRecord.NOW);
        try (Producer<byte[], byte[]> producer = client.producer(Serdes.bytes(), Serdes.bytes())
                .deliveryTimeout(ConsoleProvider.REQUEST_TIMEOUT)
                .build()) {
            RecordMetadata stored = producer.send(record).join();
            return RecordPlace.newBuilder()
                    .setPartition(stored.partition())
                    .setOffset(stored.offset())
                    .build();
        }
    }

    private byte[] bytesOf(SchemaAdmin registry, NewRecord given, Part part) {
        String subject = given.getTopic() + "-" + part.name();
        SchemaVersion latest = latest(registry, subject, part.encoding());
        if (latest == null) {
            if (!part.message().isEmpty()) {
                throw new IllegalArgumentException("a Protobuf message requires a schema for the " + part.name());
            }
            return part.bytes().toByteArray();
        }
        String header = "__" + part.name() + "_schema_id";
        if (given.getHeadersList().stream().anyMatch(each -> each.getName().equals(header))) {
            throw refusal(
                    "the encoded " + part.name() + " starts with its schema id, but readers would trust " + header,
                    "remove that header");
        }
        if (part.bytes().size() > MAX_JSON_BYTES) {
            throw refusal(
                    "the console encodes up to " + (MAX_JSON_BYTES >> 10) + " KiB of JSON",
                    "use `thalweg produce --" + part.name() + "-format schema`");
        }
        ResolvedSchema schema = registry.resolve(latest.id()).join();
        try {
            return encoding.run(() -> new PayloadCodec(schema, part.message().isEmpty() ? null : part.message())
                    .encode(part.bytes().toByteArray(), new EncodingBudget(MAX_STEPS)));
        } catch (IllegalArgumentException e) {
            throw refusal(
                    "the " + part.name() + " cannot be encoded with version " + latest.version() + " of " + subject
                            + ": " + e.getMessage(),
                    "write JSON that matches this schema");
        }
    }

    /** Returns null if the bytes are to be stored as they are. An outage of the registry never means that. */
    private static @Nullable SchemaVersion latest(SchemaAdmin registry, String subject, Encoding encoding) {
        if (encoding == Encoding.ENCODING_RAW) {
            return null;
        }
        try {
            return registry.get(subject, SchemaVersion.LATEST).join();
        } catch (CompletionException e) {
            boolean absent = ThalwegException.from(e).reason() == ErrorReason.SCHEMA_NOT_FOUND;
            if (absent && encoding == Encoding.ENCODING_UNSPECIFIED) {
                return null;
            }
            throw e;
        }
    }

    private static CommandFailure refusal(String message, String remedy) {
        return new CommandFailure(ExitCode.USAGE, "NOT_ENCODED", message, remedy);
    }
}
