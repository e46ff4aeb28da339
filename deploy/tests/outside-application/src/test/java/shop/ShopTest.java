package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.StringValue;
import io.netty.util.Version;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.serde.avro.AvroSerde;
import io.thalweg.serde.jackson2.Jackson2Serde;
import io.thalweg.serde.json.JsonSerde;
import io.thalweg.serde.protobuf.ProtobufSerde;
import io.thalweg.testkit.ThalwegCluster;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.core.type.TypeReference;

@Timeout(300)
final class ShopTest {
    record Order(String id, long cents) {}

    private static final List<Order> ORDERS = List.of(new Order("o-1", 1250));

    @AutoClose
    private static final ThalwegCluster CLUSTER = ThalwegCluster.builder()
            .brokers(1)
            .user(NewUser.named("shop").superUser(true))
            .start();

    @Test
    void shouldGetSixJarsWithTheClient() {
        assertEquals(
                Set.of(
                        "thalweg-client.jar",
                        "lz4-java.jar",
                        "snappy-java.jar",
                        "zstd-jni.jar",
                        "slf4j-api.jar",
                        "jspecify.jar"),
                Set.of(new File("target/dependency").list()));
    }

    @Test
    void shouldKeepItsOwnNettyBehindTheBom() {
        assertEquals(
                System.getProperty("netty.version"), Version.class.getPackage().getImplementationVersion());
    }

    @Test
    void shouldRunOnTheModulePath() throws Exception {
        CLUSTER.client().admin().createTopic(NewTopic.named("orders")).join();

        Process checkout = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "--class-path=target/classes",
                        "--module-path=target/dependency",
                        "--add-modules=ALL-MODULE-PATH,jdk.unsupported",
                        "shop.Checkout",
                        CLUSTER.profile("shop").toString())
                .redirectErrorStream(true)
                .start();

        String output = new String(checkout.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, checkout.waitFor(), output);
    }

    @Test
    void shouldCarryJsonByJackson3() {
        assertCarried("jackson3", JsonSerde.of(new TypeReference<List<Order>>() {}), ORDERS);
    }

    @Test
    void shouldCarryJsonByJackson2() {
        var type = new com.fasterxml.jackson.core.type.TypeReference<List<Order>>() {};
        assertCarried("jackson2", Jackson2Serde.of(type), ORDERS);
    }

    @Test
    void shouldCarryProtobuf() {
        assertCarried("protobuf", ProtobufSerde.of(StringValue.parser()), StringValue.of("an oar"));
    }

    @Test
    void shouldCarryAGeneratedClassOfAvro() {
        assertCarried("avro", AvroSerde.of(Invoice.class), new Invoice(1250L));
    }

    private static <T> void assertCarried(String topic, Serde<T> serde, T value) {
        ThalwegClient client = CLUSTER.client();
        client.admin().createTopic(NewTopic.named(topic)).join();
        try (var producer = client.producer(Serdes.string(), serde).build();
                var consumer =
                        client.consumer(Serdes.string(), serde).group(topic).build()) {
            producer.send(topic, "c-42", value).join();
            consumer.subscribe(List.of(topic));
            assertEquals(
                    value,
                    consumer.poll(Duration.ofMinutes(2)).iterator().next().value());
        }
    }
}
