import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Tls;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Usage: TeamWorker BOOTSTRAP CA TOKEN_FILE GROUP KAFKA_GROUP. Until it is killed, it consumes pay-orders in a group on
 * each protocol, and fails every job of pay-jobs.
 */
public final class TeamWorker {
    private static final int KAFKA_PORT_OFFSET = 92;
    private static Path tokenFile;

    public static void main(String[] args) {
        tokenFile = Path.of(args[2]);
        ThalwegClient client = ThalwegClient.builder()
                .bootstrap(args[0])
                .tls(Tls.trusting(Path.of(args[1])))
                .credentials(Credentials.tokenFile(tokenFile))
                .connect();
        client.listener(Serdes.string(), Serdes.string())
                .group(args[3])
                .topics("pay-orders")
                .commitInterval(Duration.ofMillis(500))
                .start((record, out) -> {});
        client.listener(Serdes.string(), Serdes.string())
                .group("pay-queue")
                .topics("pay-jobs")
                .queue()
                .retry(Retry.none())
                .deadLetters("pay-dead")
                .start((record, out) -> {
                    throw new IllegalStateException("cannot do " + record.value());
                });
        consumeWithKafka(Integer.parseInt(args[0].split("[:,]")[1]) + KAFKA_PORT_OFFSET, args[1], args[4]);
    }

    private static void consumeWithKafka(int port, String ca, String group) {
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", "127.0.0.1:" + port);
        config.put("group.id", group);
        config.put("auto.commit.interval.ms", 500);
        config.put("security.protocol", "SASL_SSL");
        config.put("ssl.truststore.type", "PEM");
        config.put("ssl.truststore.location", ca);
        config.put("sasl.mechanism", "OAUTHBEARER");
        config.put("sasl.jaas.config", OAuthBearerLoginModule.class.getName() + " required;");
        config.put("sasl.login.callback.handler.class", FileLogin.class);
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("pay-orders"));
        while (true) {
            consumer.poll(Duration.ofSeconds(1));
        }
    }

    public static final class FileLogin implements AuthenticateCallbackHandler {
        @Override
        public void configure(Map<String, ?> config, String mechanism, List<AppConfigurationEntry> jaas) {}

        @Override
        public void handle(Callback[] callbacks) {
            if (callbacks[0] instanceof OAuthBearerTokenCallback callback) {
                long end = System.currentTimeMillis() + Duration.ofHours(1).toMillis();
                callback.token(new FileToken(Set.of(), end, "worker", null));
            }
        }

        @Override
        public void close() {}
    }

    /** Reads the file at each authentication. */
    private record FileToken(Set<String> scope, long lifetimeMs, String principalName, Long startTimeMs)
            implements OAuthBearerToken {
        @Override
        public String value() {
            try {
                return Files.readString(tokenFile);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
