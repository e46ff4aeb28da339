package io.thalweg.cli.mirror.kafka;

import static java.util.Objects.requireNonNullElse;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.codec.file.TextFiles;
import io.thalweg.stream.deadline.BoundedCall;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.config.SaslConfigs;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the mirror's Kafka clients: the user's properties file, except for what would make the copy wrong.
 * The file may be that of any application, so it may name a group, deserializers or an offset reset.
 */
final class KafkaProperties {
    static final int MAX_FILE_BYTES = 1 << 20;
    private static final Duration DEFAULT_CONNECT_TIMEOUT = Duration.ofSeconds(10);
    static final Duration DEFAULT_REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private static final int DEFAULT_POLL_RECORDS = 100;

    private static final int DEFAULT_FETCH_BYTES = 8 << 20;

    /** The mirror joins no group, loads no application classes, and reads from leaders only. */
    private static final List<String> IGNORED_PREFIXES = List.of(
            "group.",
            "partition.assignment.strategy",
            "interceptor.classes",
            "metric.reporters",
            "key.deserializer",
            "value.deserializer",
            "client.rack",
            "bootstrap.controllers");

    private final Map<String, Object> common = new HashMap<>();
    private final String bootstrap;
    private final Duration connectTimeout;
    private final Duration requestTimeout;

    private KafkaProperties(String bootstrap, Properties given, @Nullable Duration timeout) {
        this.bootstrap = bootstrap;
        connectTimeout = requireNonNullElse(timeout, DEFAULT_CONNECT_TIMEOUT);
        requestTimeout = requireNonNullElse(timeout, DEFAULT_REQUEST_TIMEOUT);
        common.put(CommonClientConfigs.CLIENT_ID_CONFIG, "thalweg-mirror");
        given.stringPropertyNames().stream()
                .filter(name -> IGNORED_PREFIXES.stream().noneMatch(name::startsWith))
                .forEach(name -> common.put(name, given.getProperty(name)));
        common.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        common.put(CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG, millis(requestTimeout));
        common.put(
                CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG,
                Math.min(millis(requestTimeout), millis(DEFAULT_REQUEST_TIMEOUT)));
        common.put(CommonClientConfigs.ENABLE_METRICS_PUSH_CONFIG, false);
        // Kafka's requests to an OAuth token endpoint have no timeouts by default.
        common.putIfAbsent(SaslConfigs.SASL_LOGIN_CONNECT_TIMEOUT_MS, millis(connectTimeout));
        common.putIfAbsent(SaslConfigs.SASL_LOGIN_READ_TIMEOUT_MS, millis(requestTimeout));
    }

    static KafkaProperties of(String bootstrap, @Nullable Path file, @Nullable Duration timeout) {
        var given = new Properties();
        if (file != null) {
            try {
                given.load(new StringReader(TextFiles.read(file, MAX_FILE_BYTES)));
            } catch (NoSuchFileException e) {
                throw new IllegalArgumentException("--kafka-config: the file " + file + " does not exist", e);
            } catch (IOException | IllegalArgumentException e) {
                throw new IllegalArgumentException("--kafka-config: cannot read " + file + ": " + e.getMessage(), e);
            }
        }
        allowOauth(given, "url");
        allowOauth(given, "file");
        return new KafkaProperties(bootstrap, given, timeout);
    }

    /** Kafka's allow lists protect servers from the settings of their users. This file is the user's own. */
    private static void allowOauth(Properties given, String kind) {
        String values = given.stringPropertyNames().stream()
                .filter(name -> name.startsWith("sasl.oauthbearer.") && name.endsWith("." + kind))
                .map(name -> given.getProperty(name).strip())
                .collect(Collectors.joining(","));
        if (!values.isEmpty()) {
            System.getProperties().putIfAbsent("org.apache.kafka.sasl.oauthbearer.allowed." + kind + "s", values);
        }
    }

    /** Whether the clients use SASL or a certificate. */
    boolean hasLogin() {
        String protocol = String.valueOf(common.get(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG))
                .strip()
                .toUpperCase(Locale.ROOT);
        return protocol.startsWith("SASL")
                || (protocol.equals("SSL")
                        && common.keySet().stream().anyMatch(name -> name.startsWith("ssl.keystore.")));
    }

    private static int millis(Duration duration) {
        return (int) Math.min(Integer.MAX_VALUE, duration.toMillis());
    }

    String bootstrap() {
        return bootstrap;
    }

    int connectTimeoutMillis() {
        return millis(connectTimeout);
    }

    Duration requestTimeout() {
        return requestTimeout;
    }

    /** Creates a client. Its constructor logs in, which may call a token endpoint or a Kerberos server. */
    <T> T logIn(BoundedCall.Exchange<T> constructor) {
        try {
            return new BoundedCall(connectTimeout.plus(requestTimeout)).run(constructor, () -> {});
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.UNREACHABLE,
                    "TIMED_OUT",
                    "cannot log in to Kafka: " + e.getMessage(),
                    "check the identity provider in --kafka-config, or raise --timeout");
        }
    }

    Map<String, Object> forAdmin() {
        return new HashMap<>(common);
    }

    Map<String, Object> forConsumer() {
        Map<String, Object> settings = new HashMap<>(common);
        settings.putIfAbsent(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, DEFAULT_POLL_RECORDS);
        settings.putIfAbsent(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, DEFAULT_FETCH_BYTES);
        settings.putIfAbsent(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, DEFAULT_FETCH_BYTES);
        // Kafka's default of 64 KiB disables TCP's window tuning, and so limits each round trip to that size.
        settings.putIfAbsent(ConsumerConfig.RECEIVE_BUFFER_CONFIG, -1);
        settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        settings.put(ConsumerConfig.CHECK_CRCS_CONFIG, true);
        return settings;
    }
}
