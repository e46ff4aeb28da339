package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.NewToken;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.schema.RegistrySerde;
import io.thalweg.client.api.schema.ResolvedSchema;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaFormat;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.serde.Deserializer;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.api.serde.Serializer;
import java.net.Proxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Registry serdes against a real broker that enforces ACLs. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RegistrySerdeIT {
    private final ThalwegCluster cluster = ThalwegCluster.builder()
            .brokers(1)
            .registryPort()
            .user("shop")
            .user("alice")
            .user("auditor")
            .rules(
                    AccessRule.allow("shop", Operation.WRITE, Resource.topic("orders")),
                    AccessRule.allow("alice", Operation.READ, Resource.topic("orders")))
            .start();

    @AfterAll
    void stop() {
        cluster.close();
    }

    private static void assertFails(ErrorReason reason, Runnable call) {
        assertThatThrownBy(call::run)
                .satisfies(thrown ->
                        assertThat(ThalwegException.from(thrown).reason()).isEqualTo(reason));
    }

    private static RegistrySerde<String> registered(ThalwegClient client, String type) {
        String schema = "{\"type\":\"" + type + "\"}";
        return RegistrySerde.of(client.schemas(), SchemaFormat.json(Serdes.string(), schema, List.of()));
    }

    @Test
    void shouldNotBlameARecordForAMissingPermissionOnItsSchema() {
        byte[] value = registered(cluster.client("shop"), "integer").serialize("orders", "7");
        RegistrySerde<String> serde = registered(cluster.client("auditor"), "integer");

        assertFails(ErrorReason.FORBIDDEN, () -> serde.preload("orders"));
        assertFails(ErrorReason.REGISTRY_UNAVAILABLE, () -> serde.deserialize("auditor", ByteBuffer.wrap(value)));
        assertFails(
                ErrorReason.SCHEMA_NOT_FOUND,
                () -> serde.deserialize("auditor", ByteBuffer.wrap(new byte[] {0, -1, 0, 0, 0})));
        assertThat(registered(cluster.client("alice"), "integer").deserialize("orders", ByteBuffer.wrap(value)))
                .isEqualTo("7");
    }

    @Test
    void shouldMatchAReorderedSchemaOnlyOnRequest() {
        var registry = cluster.client().schemas();
        var first = new SchemaDefinition(SchemaType.AVRO, "{\"type\":\"int\",\"a\":1,\"b\":2}");
        var reordered = new SchemaDefinition(SchemaType.AVRO, "{\"type\":\"int\",\"b\":2,\"a\":1}");
        var version = registry.register("reordered", first).join();

        assertThat(registry.matchingEqual().find("reordered", reordered).join()).isEqualTo(version);
        assertThat(registry.matchingEqual().register("reordered", reordered).join())
                .isEqualTo(version);
        for (boolean autoRegister : List.of(false, true)) {
            byte[] value = RegistrySerde.of(registry, new SchemaEcho(reordered))
                    .subject(topic -> "reordered")
                    .autoRegister(autoRegister)
                    .serialize("t", "");
            assertThat(ByteBuffer.wrap(value).getInt(1)).isEqualTo(version.id());
        }
        assertThat(registry.register("reordered", reordered).join().version()).isEqualTo(2);
    }

    @Test
    void shouldAbortATransactionWhoseSchemaIsIncompatible() {
        cluster.client().admin().createTopic(NewTopic.named("totals")).join();
        ThalwegClient client = cluster.client();
        var producer =
                client.producer(Serdes.string(), registered(client, "number")).transactional("totals");

        assertFails(
                ErrorReason.SCHEMA_INCOMPATIBLE,
                () -> producer.inTransaction(tx -> {
                    tx.send("totals", "k", "1");
                    tx.using(Serdes.string(), registered(client, "boolean")).send("totals", "k", "true");
                }));

        producer.inTransaction(tx -> tx.send("totals", "k", "2"));
        try (var reader = client.<String, String>consumer(Serdes.string(), registered(client, "number"))
                .group("totals")
                .build()) {
            reader.subscribe(List.of("totals"));
            assertThat(reader.poll(Duration.ofMinutes(1)))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("2");
        }
    }

    @Test
    void shouldGiveConsumersAndListenersTheSchemasThatHeadersName() throws Exception {
        ThalwegClient client = cluster.client();
        client.admin().createTopic(NewTopic.named("guids")).join();
        var key = new SchemaDefinition(SchemaType.AVRO, "\"long\"");
        var value = new SchemaDefinition(SchemaType.AVRO, "\"float\"");
        Headers headers =
                Headers.empty().with("__key_schema_id", guidHeader(key)).with("__value_schema_id", guidHeader(value));
        try (var producer = client.producer(Serdes.string(), Serdes.string()).build()) {
            producer.sendAndWait(new ProducerRecord<>("guids", 0, "k", "v", headers, ProducerRecord.NOW));
        }
        var serde = RegistrySerde.of(client.schemas(), new SchemaEcho(value));
        var seen = new CompletableFuture<String>();

        try (var reader = client.<String, String>consumer(serde, Serde.of(serde, serde))
                        .group("guids")
                        .build();
                var listener = client.<String, String>listener(serde, serde)
                        .group("listener")
                        .topics("guids")
                        .start((record, out) -> seen.complete(record.key() + record.value()))) {
            reader.subscribe(List.of("guids"));
            assertThat(reader.poll(Duration.ofMinutes(1)))
                    .extracting(record -> record.key() + record.value())
                    .containsExactly(key.text() + value.text());
            assertThat(seen.get()).isEqualTo(key.text() + value.text());
            assertThat(listener.health().deadLetters()).isZero();
        }
    }

    private byte[] guidHeader(SchemaDefinition schema) throws Exception {
        cluster.client().schemas().register("guids", schema).join();
        byte[] guid = MessageDigest.getInstance("MD5").digest(schema.text().getBytes(StandardCharsets.UTF_8));
        return ByteBuffer.wrap(new byte[17]).put((byte) 1).put(guid).array();
    }

    @Test
    void shouldServeTheRegistryAtItsUrl() throws Exception {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (var pem = Files.newInputStream(cluster.ca())) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        var call = (HttpsURLConnection)
                URI.create(cluster.registryUrl() + "/config").toURL().openConnection(Proxy.NO_PROXY);
        call.setSSLSocketFactory(tls.getSocketFactory());
        call.setRequestProperty("Connection", "close");
        call.setRequestProperty(
                "Authorization",
                "Bearer "
                        + cluster.client()
                                .access()
                                .createToken(NewToken.of("shop"))
                                .join()
                                .token());

        try (var body = call.getInputStream()) {
            assertThat(body).asString(StandardCharsets.UTF_8).contains("BACKWARD");
        }
    }

    /** Writes only the id, and reads any data as the text of its schema. */
    private record SchemaEcho(SchemaDefinition schema) implements SchemaFormat<String> {
        @Override
        public SchemaType type() {
            return schema.type();
        }

        @Override
        public Serde<String> plain() {
            return Serdes.string();
        }

        @Override
        public SchemaDefinition definition(BiFunction<String, SchemaDefinition, SchemaVersion> dependencies) {
            return schema;
        }

        @Override
        public Serializer<String> writer(byte[] header) {
            return (topic, value) -> header;
        }

        @Override
        public Deserializer<String> reader(ResolvedSchema writer) {
            return (topic, data) -> writer.schema().text();
        }
    }
}
