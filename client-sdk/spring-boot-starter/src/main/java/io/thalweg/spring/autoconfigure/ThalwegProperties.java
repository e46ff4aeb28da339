package io.thalweg.spring.autoconfigure;

import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.listener.Ordering;
import io.thalweg.client.api.producer.Acks;
import io.thalweg.client.api.producer.Compression;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The settings below {@code thalweg}. What is null keeps the default of the client.
 *
 * @param bootstrap Brokers to begin with, as HOST:PORT.
 * @param profile Name of a profile of the command line, or the path of its file.
 * @param clientId Name in tools, logs and metrics. Default: the name of the application.
 * @param failFast Whether the start fails while no broker answers.
 * @param connectTimeout How long the start waits with fail-fast.
 * @param requestTimeout How long one request may take, retries included.
 * @param closeTimeout How long the producer may deliver at the end.
 */
@ConfigurationProperties(prefix = "thalweg", ignoreUnknownFields = false)
record ThalwegProperties(
        @Nullable List<String> bootstrap,
        @Nullable String profile,
        @Nullable String clientId,
        boolean failFast,
        @Nullable Duration connectTimeout,
        @Nullable Duration requestTimeout,
        @Nullable Duration closeTimeout,
        @DefaultValue Security security,
        @DefaultValue Producing producer,
        @DefaultValue Listening listener) {

    /**
     * @param tls Whether to use TLS; with the CAs of the system, unless others are named.
     * @param ca PEM file with the CAs to trust; switches TLS on.
     * @param authorities Former name of ca, which takes precedence.
     * @param certificate PEM file with the certificate of the client; switches TLS on.
     * @param key PEM file with the key of that certificate.
     * @param token API token or JWT.
     * @param tokenFile File with an API token or JWT.
     * @param user User who logs in with a password.
     * @param password Password of the user.
     * @param passwordFile File with the password of the user.
     */
    record Security(
            boolean tls,
            @Nullable String ca,
            @Nullable String authorities,
            @Nullable String certificate,
            @Nullable String key,
            @Nullable String token,
            @Nullable String tokenFile,
            @Nullable String user,
            @Nullable String password,
            @Nullable String passwordFile) {
        @Override
        public String toString() {
            return "Security[secrets hidden]";
        }
    }

    /**
     * @param acks What a send waits for.
     * @param compression How batches are compressed.
     * @param linger How long a batch waits for more records.
     * @param batchSize Size at which a batch is full.
     * @param bufferMemory Bytes that wait or are in flight.
     * @param deliveryTimeout Time from a send to its outcome, retries included.
     */
    record Producing(
            @Nullable Acks acks,
            @Nullable Compression compression,
            @Nullable Duration linger,
            @Nullable DataSize batchSize,
            @Nullable DataSize bufferMemory,
            @Nullable Duration deliveryTimeout) {}

    /**
     * @param autoStartup Whether listeners start with the application.
     * @param group Group of listeners that name none. Default: the name of the application.
     * @param ordering Which records wait for each other.
     * @param concurrency Worker threads of each listener.
     * @param maxInFlight Records that a listener has taken and not finished.
     * @param attempts Attempts for a record, the first one included.
     * @param backoff First delay between attempts; it doubles.
     * @param maxBackoff Longest delay between attempts.
     * @param deadLetters Topic for records that are given up.
     * @param drain How long running records may finish on revocation and at the end.
     * @param commitInterval How often finished records are committed.
     * @param reset Where to start without a committed offset.
     * @param sessionTimeout Silence after which other members take over.
     * @param staticId Name of this instance that survives restarts.
     */
    record Listening(
            @DefaultValue("true") boolean autoStartup,
            @Nullable String group,
            @Nullable Ordering ordering,
            @Nullable Integer concurrency,
            @Nullable Integer maxInFlight,
            @DefaultValue("5") int attempts,
            @DefaultValue("100ms") Duration backoff,
            @Nullable Duration maxBackoff,
            @Nullable String deadLetters,
            @Nullable Duration drain,
            @Nullable Duration commitInterval,
            @Nullable OffsetReset reset,
            @Nullable Duration sessionTimeout,
            @Nullable String staticId) {}

    /** Boot's {@code PropertyMapper} would do, but it treats null differently in 3.5 and 4. */
    static <T> void ifSet(@Nullable T value, java.util.function.Consumer<T> setter) {
        if (value != null) {
            setter.accept(value);
        }
    }
}
