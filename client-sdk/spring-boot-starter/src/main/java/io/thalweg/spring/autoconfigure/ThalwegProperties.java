package io.thalweg.spring.autoconfigure;

import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.listener.Ordering;
import io.thalweg.client.api.producer.Acks;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.Keyless;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The {@code thalweg.*} properties. A null value keeps the client's default.
 *
 * @param bootstrap Bootstrap brokers, as HOST:PORT.
 * @param profile Name of a command-line profile, or the path of its file.
 * @param clientId Client id in tools, logs and metrics. Default: the application name.
 * @param rack Rack or availability zone of the application. Consumers prefer a replica in it.
 * @param useProxy Whether connections to brokers use the JVM's proxy settings.
 * @param failFast Whether startup fails if no broker responds.
 * @param connectTimeout How long startup waits for a broker if fail-fast is enabled.
 * @param requestTimeout Timeout of a request, including retries.
 * @param closeTimeout How long shutdown waits for pending work, such as undelivered records.
 */
@ConfigurationProperties(prefix = "thalweg", ignoreUnknownFields = false)
record ThalwegProperties(
        @Nullable List<String> bootstrap,
        @Nullable String profile,
        @Nullable String clientId,
        @Nullable String rack,
        @Nullable Boolean useProxy,
        boolean failFast,
        @Nullable Duration connectTimeout,
        @Nullable Duration requestTimeout,
        @Nullable Duration closeTimeout,
        @DefaultValue Security security,
        @DefaultValue Producing producer,
        @DefaultValue Listening listener,
        @DefaultValue Registry schemaRegistry) {

    /**
     * @param enabled Whether Avro, Protobuf and JSON values use the schema registry.
     * @param autoRegister Whether a producer registers its schema if the subject lacks it.
     */
    record Registry(boolean enabled, @DefaultValue("true") boolean autoRegister) {}

    /**
     * @param tls Whether to use TLS. The JVM's trust store is used unless ca is set.
     * @param ca PEM file with the trusted CAs. Enables TLS.
     * @param authorities Former name of ca. Ignored if ca is set.
     * @param certificate PEM file with the client certificate. Enables TLS.
     * @param key PEM file with the private key of the client certificate.
     * @param token API token or JWT.
     * @param tokenFile File with an API token or JWT.
     * @param user User name for password authentication.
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
     * @param acks When a record is acknowledged.
     * @param compression Compression codec for batches.
     * @param keyless How records without a key are spread over the partitions.
     * @param linger How long a batch waits for more records.
     * @param batchSize Size at which a batch is full.
     * @param bufferMemory Maximum size of the queued and in-flight records.
     * @param deliveryTimeout Maximum time from a send to its outcome, including retries.
     */
    record Producing(
            @Nullable Acks acks,
            @Nullable Compression compression,
            @Nullable Keyless keyless,
            @Nullable Duration linger,
            @Nullable DataSize batchSize,
            @Nullable DataSize bufferMemory,
            @Nullable Duration deliveryTimeout) {}

    /**
     * @param autoStartup Whether listeners start with the application.
     * @param group Consumer group of listeners that do not specify one. Default: the application name.
     * @param ordering Which records are processed in order.
     * @param concurrency Number of worker threads per listener.
     * @param maxInFlight Maximum number of records per listener that are polled but not finished.
     * @param attempts Maximum number of attempts for a record, including the first. Default: enough to outlast an
     *     outage of one minute, and at least 5.
     * @param backoff Initial delay between attempts. It doubles after each attempt. Default: 100ms.
     * @param maxBackoff Maximum delay between attempts.
     * @param handlerTimeout Time after which a listener method is interrupted and its attempt fails. Default: no limit.
     * @param deadLetters Dead-letter topic for records that cannot be processed.
     * @param drain How long running handlers may take to finish on revocation and shutdown.
     * @param commitInterval How often finished records are committed.
     * @param reset Where to start without a committed offset, or after unread records have expired.
     * @param sessionTimeout Time after which an unresponsive member is removed from its group.
     * @param staticId Id of this instance for static group membership.
     * @param exactlyOnce Whether listeners write their output, dead letters and offsets in transactions.
     * @param queue Whether listeners read their topics as work queues, in share groups.
     * @param scheduled Whether queues deliver no record before its timestamp.
     */
    record Listening(
            @DefaultValue("true") boolean autoStartup,
            @Nullable String group,
            @Nullable Ordering ordering,
            @Nullable Integer concurrency,
            @Nullable Integer maxInFlight,
            @Nullable Integer attempts,
            @Nullable Duration backoff,
            @Nullable Duration maxBackoff,
            @Nullable Duration handlerTimeout,
            @Nullable String deadLetters,
            @Nullable Duration drain,
            @Nullable Duration commitInterval,
            @Nullable OffsetReset reset,
            @Nullable Duration sessionTimeout,
            @Nullable String staticId,
            boolean exactlyOnce,
            boolean queue,
            boolean scheduled) {}

    /** Boot's {@code PropertyMapper} would do, but it treats null differently in 3.5 and 4. */
    static <T> void ifSet(@Nullable T value, java.util.function.Consumer<T> setter) {
        if (value != null) {
            setter.accept(value);
        }
    }
}
