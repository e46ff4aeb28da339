import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.thalweg.client.ThalwegClient;
import io.thalweg.proto.v1.QueueServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Connects to the local cluster that applications.sh names, and exchanges signals with the script. */
final class Cluster {
    private static final String BOOTSTRAP = System.getProperty("bootstrap");
    static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("timeout"));
    static final Path DIRECTORY = Path.of(System.getProperty("cluster"));
    private static final Path SECURITY = DIRECTORY.resolve("security");

    /** The suffix of topics and queues, so that a program can run twice in one cluster. */
    static final String ROUND = System.getProperty("round");

    private Cluster() {}

    static ThalwegClient client() {
        var builder = ThalwegClient.builder().connectTimeout(TIMEOUT);
        return Files.exists(SECURITY)
                ? builder.profile(SECURITY.resolve("admin.properties")).connect()
                : builder.bootstrap(BOOTSTRAP).connect();
    }

    static QueueServiceGrpc.QueueServiceBlockingStub queueService() throws IOException {
        var credentials = InsecureChannelCredentials.create();
        var headers = new Metadata();
        if (Files.exists(SECURITY)) {
            credentials = TlsChannelCredentials.newBuilder()
                    .trustManager(SECURITY.resolve("ca.crt").toFile())
                    .build();
            String secret = Files.readString(SECURITY.resolve("admin.secret")).strip();
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + secret);
        }
        return QueueServiceGrpc.newBlockingStub(Grpc.newChannelBuilder(BOOTSTRAP.split(",")[0], credentials)
                .proxyDetector(address -> null)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build());
    }

    /** On a secured cluster, the producer is the user ann of sample-data.sh. */
    static KafkaProducer<String, String> kafkaProducer(String transactionalId, Duration timeout) throws IOException {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", System.getProperty("kafka"));
        settings.put("transactional.id", transactionalId);
        settings.put("transaction.timeout.ms", (int) timeout.toMillis());
        if (Files.exists(SECURITY)) {
            String password = Files.readString(DIRECTORY.resolveSibling("ann.password"));
            settings.put("security.protocol", "SASL_SSL");
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.location", SECURITY.resolve("ca.crt").toString());
            settings.put("sasl.mechanism", "SCRAM-SHA-512");
            settings.put(
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.scram.ScramLoginModule required username=ann password=\"%s\";"
                            .formatted(password.strip()));
        }
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    /** Returns from start_application in the script, and waits for its finish_application. */
    static void awaitFinish(Class<?> application) throws IOException, InterruptedException {
        Path waiting = Files.createFile(DIRECTORY.resolve(application.getName() + ".waiting"));
        while (Files.exists(waiting)) {
            Thread.sleep(100);
        }
    }

    static void expect(String what, Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError("unexpected %s: expected %s, but got %s".formatted(what, expected, actual));
        }
    }
}
