package io.thalweg.cli.mirror.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.harness.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KafkaClientsTest {
    @Test
    void shouldReadTheFirstSettingAfterAByteOrderMark(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("kafka.properties"), "\uFEFFsecurity.protocol=SSL\r\n");

        assertThat(KafkaProperties.of("127.0.0.1:1", file, null).forConsumer())
                .containsEntry("security.protocol", "SSL");
    }

    @Test
    void shouldAllow8MibPerRoundTrip() {
        assertThat(KafkaProperties.of("127.0.0.1:1", null, null).forConsumer())
                .containsEntry("receive.buffer.bytes", -1)
                .containsEntry("max.partition.fetch.bytes", 8 << 20);
    }

    @Test
    void shouldEndAPollAfterItsBudget() {
        var budget = new PollBudget();
        byte[] large = new byte[9 << 20];

        assertThat(budget.deserialize("t", large)).isSameAs(large);
        assertThatThrownBy(() -> budget.deserialize("t", large)).isInstanceOf(SerializationException.class);
        budget.reset();
        assertThat(budget.deserialize("t", large)).isSameAs(large);
    }

    @Test
    @Slow
    void shouldLogInWithOauthFromThePropertiesAlone(@TempDir Path directory) throws IOException {
        byte[] claims = "{\"sub\":\"mirror\",\"exp\":99999999999}".getBytes(StandardCharsets.UTF_8);
        Path token = Files.writeString(
                directory.resolve("token"), "e30." + Base64.getUrlEncoder().encodeToString(claims) + ".e30");
        Path file = Files.writeString(directory.resolve("client.properties"), """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=OAUTHBEARER
                sasl.oauthbearer.token.endpoint.url=%1$s
                sasl.login.callback.handler.class=%2$s.OAuthBearerLoginCallbackHandler
                sasl.jaas.config=%2$s.OAuthBearerLoginModule required;
                """.formatted(
                        token.toUri(), "org.apache.kafka.common.security.oauthbearer"));

        try (var broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var properties = KafkaProperties.of("localhost:" + broker.getLocalPort(), file, null);
            properties.logIn(() -> Admin.create(properties.forAdmin())).close(Duration.ZERO);

            assertThat(properties.forAdmin()).containsKey("sasl.login.read.timeout.ms");
        } finally {
            System.clearProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls");
        }
    }

    @Test
    void shouldContinuePastAGroupThatItMayNotDescribe() {
        var denied = new KafkaFutureImpl<Map<TopicPartition, OffsetAndMetadata>>();
        denied.completeExceptionally(GroupAuthorizationException.forGroupId("payroll"));

        var groups = KafkaCluster.awaitGroups(
                Map.of("payroll", denied, "billing", KafkaFuture.completedFuture(Map.of())), List.of());

        assertThat(groups.positions()).containsOnlyKeys("billing");
        assertThat(groups.forbidden()).containsExactly("payroll");
    }

    @Test
    void shouldFindTheFinishedRecordsOfAShareGroupOnlyIfItsLagAgrees() {
        var key = new ShareStateLog.Key("g", new UUID(1, 2), 3);
        ByteBuffer name = ByteBuffer.allocate(25)
                .putInt(0x1_0001)
                .put((byte) 'g')
                .putLong(1)
                .putLong(2)
                .putInt(3);
        // An update that acknowledges offsets 10 to 12, and 15.
        ByteBuffer update = ByteBuffer.allocate(60).position(18).put((byte) 3);
        update.putLong(10)
                .putLong(12)
                .putInt(0x0200_0100)
                .putLong(15)
                .putLong(15)
                .putInt(0x0200_0100);
        var log = new ShareStateLog();

        log.want(key, 10, 4);
        log.accept(name.array(), update.array());
        assertThat(log.state(key, 0).map(state -> List.of(state.startOffset(), state.readPosition())))
                .contains(List.of(13L, 16L));

        log.want(key, 10, 3);
        log.accept(name.array(), update.array());
        assertThat(log.state(key, 0)).isEmpty();
    }
}
