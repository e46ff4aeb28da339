package io.thalweg.benchmark.thalweg;

import io.thalweg.benchmark.driver.LoadProducer;
import io.thalweg.benchmark.driver.ProducerSpec;
import io.thalweg.benchmark.driver.TopicSpec;
import io.thalweg.benchmark.load.LoadProcess;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The load generator that uses the schema registry. It is separate, because the others also run on old clients. */
public final class SchemaLoad {

    private SchemaLoad() {}

    /** The argument is {@code validate} or {@code fill}. */
    public static void main(String[] args) throws IOException, InterruptedException {
        LoadProcess.run(args[0].equals("validate") ? Validating::new : Filling::new);
    }

    private static final class Validating extends ThalwegDriver {

        private int id;

        Validating(String bootstrap) {
            super(() -> builder(bootstrap).connect());
        }

        @Override
        public void createTopic(TopicSpec topic) {
            super.createTopic(topic);
            var schema = new SchemaDefinition(SchemaType.AVRO, "\"bytes\"");
            id = client().schemas()
                    .register(topic.name() + "-value", schema)
                    .join()
                    .id();
            client().admin()
                    .alterTopic(TopicAlteration.of(topic.name()).config("value.schema.validation", "id"))
                    .join();
        }

        @Override
        public LoadProducer producer(ProducerSpec spec) {
            return new Prefixing(super.producer(spec), id);
        }
    }

    /** Overwrites the start of each value, so that the records are as large as without validation. */
    private record Prefixing(LoadProducer producer, int id) implements LoadProducer {

        @Override
        public void send(String topic, int partition, byte @Nullable [] key, byte[] value, Outcome outcome) {
            ByteBuffer.wrap(value).put((byte) 0).putInt(id);
            producer.send(topic, partition, key, value, outcome);
        }

        @Override
        public void flush() {
            producer.flush();
        }

        @Override
        public void close() {
            producer.close();
        }
    }

    private static final class Filling extends ThalwegDriver {

        private static final int MAX_VERSIONS = 100_000;
        private static final int VERSIONS_PER_SUBJECT = 10;
        private static final int PAGE_VERSIONS = 500;

        /** Incompressible, and sized so that the registry reaches its limits of bytes and of versions together. */
        private static final int RANDOM_BYTES = 140;

        Filling(String bootstrap) {
            super(() -> builder(bootstrap).connect());
        }

        @Override
        public void awaitBrokers(int count) {
            super.awaitBrokers(count);
            int stored = client().schemas().exportSchemas("").join().highestId();
            try {
                for (; stored < MAX_VERSIONS; stored += PAGE_VERSIONS) {
                    List<SchemaVersion> page = IntStream.range(stored, stored + PAGE_VERSIONS)
                            .mapToObj(Filling::version)
                            .toList();
                    client().schemas().importSchemas(page, List.of(), 0).join();
                }
            } catch (CompletionException e) {
                if (!String.valueOf(ThalwegException.from(e).getMessage()).contains("is full")) {
                    throw e;
                }
            }
        }

        private static SchemaVersion version(int index) {
            byte[] doc = new byte[RANDOM_BYTES];
            new Random(index).nextBytes(doc);
            String text = "{\"type\":\"record\",\"name\":\"R" + index + "\",\"fields\":[],\"doc\":\""
                    + Base64.getEncoder().encodeToString(doc) + "\"}";
            return new SchemaVersion(
                    "subject-" + index / VERSIONS_PER_SUBJECT,
                    index % VERSIONS_PER_SUBJECT + 1,
                    index + 1,
                    new SchemaDefinition(SchemaType.AVRO, text),
                    false);
        }
    }
}
