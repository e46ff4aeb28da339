package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.codec.compression.Codec;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A consumer in a class loader that lacks the compression libraries. */
@Timeout(60)
final class MissingCodecTest {

    @Test
    void shouldHaveTheBrokerConvertKafkaRecordsThatItCannotDecompress() throws Exception {
        Callable<?> application = new WithoutCodecs()
                .loadClass(Application.class.getName())
                .asSubclass(Callable.class)
                .getConstructor()
                .newInstance();

        assertThat(application.call()).isEqualTo(List.of("SNAPPY [0, 1, 2]", "LZ4 [0, 1, 2]", "ZSTD [0, 1, 2]"));
    }

    /** Returns the offsets that it reads with each codec. Two plain batches precede the compressed one. */
    public static final class Application implements Callable<List<String>> {
        @Override
        public List<String> call() throws Exception {
            List<String> results = new ArrayList<>();
            try (FakeCluster cluster = FakeCluster.start(1);
                    ThalwegClient client = cluster.client().connect()) {
                for (Codec codec : List.of(Codec.SNAPPY, Codec.LZ4, Codec.ZSTD)) {
                    String topic = codec.name();
                    cluster.createTopic(topic, 1);
                    sendThreeBatches(client, topic);
                    cluster.partition(topic, 0).claimKafkaRecords(codec.id());
                    results.add(topic + " " + readThreeRecords(client, topic));
                }
            }
            return results;
        }

        private static void sendThreeBatches(ThalwegClient client, String topic) {
            try (Producer<String, String> producer =
                    client.producer(Serdes.string(), Serdes.string()).build()) {
                for (int i = 0; i < 3; i++) {
                    producer.send(ProducerRecord.of(topic, "k", "v")).join();
                }
            }
        }

        private static List<Long> readThreeRecords(ThalwegClient client, String topic) {
            List<Long> offsets = new ArrayList<>();
            try (Consumer<String, String> consumer =
                    client.consumer(Serdes.string(), Serdes.string()).build()) {
                consumer.assign(List.of(new TopicPartition(topic, 0)));
                for (int polls = 0; offsets.size() < 3 && polls < 3; polls++) {
                    consumer.poll(Duration.ofSeconds(10)).forEach(record -> offsets.add(record.offset()));
                }
            }
            return offsets;
        }
    }

    /** Defines the client and the codecs again, and hides the libraries from them. */
    private static final class WithoutCodecs extends ClassLoader {
        WithoutCodecs() {
            super(MissingCodecTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (Stream.of("org.xerial.", "net.jpountz.", "com.github.luben.").anyMatch(name::startsWith)) {
                throw new ClassNotFoundException(name);
            }
            if (!name.startsWith("io.thalweg.client.") && !name.startsWith("io.thalweg.codec.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : findClass(name);
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
