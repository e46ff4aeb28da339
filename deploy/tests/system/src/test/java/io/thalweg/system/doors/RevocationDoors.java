package io.thalweg.system.doors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.CreatedToken;
import io.thalweg.client.api.access.NewToken;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.system.chaos.load.Dump;
import io.thalweg.system.chaos.load.Topic;
import io.thalweg.system.doors.rig.Call;
import io.thalweg.system.doors.rig.SecuredCluster;
import io.thalweg.system.doors.rig.Stub;
import io.thalweg.system.doors.rig.Timing;
import io.thalweg.system.doors.rig.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams that are open when their credential or their right ends. */
abstract class RevocationDoors {
    private final SecuredCluster cluster;
    private final AccessAdmin access;

    RevocationDoors(SecuredCluster cluster) {
        this.cluster = cluster;
        this.access = cluster.admin().access();
    }

    @ParameterizedTest
    @ValueSource(strings = {"revoked-token", "disabled-user", "deleted-user"})
    void shouldEndOpenStreamsAndKeepWhatWasAcknowledged(String name) {
        CreatedToken token = cluster.user(name);
        Topic topic = servedTopic(name);
        List<Call> producers = producers(topic, token.token());
        List<Call> streams = Stream.concat(producers.stream(), consumers(topic, token.token()).stream())
                .toList();

        long begin = System.nanoTime();
        Timing.await(
                switch (name) {
                    case "revoked-token" -> access.revokeToken(token.id());
                    case "disabled-user" -> access.setDisabled(name, true);
                    default -> access.deleteUser(name);
                });

        assertThat(streams)
                .allSatisfy(stream ->
                        assertThat(Timing.await(stream.end()).summary()).isEqualTo(CredentialDoors.INVALID));
        Timing.atMost("ms until streams end, " + name, Timing.millisSince(begin), 2_000);
        producers.forEach(producer -> producer.send(oneRecord(topic)));
        assertThat(Dump.of(cluster.admin(), name, topic)).hasSameSizeAs(producers);
        streams.forEach(Call::close);
    }

    @Test
    void shouldEndOpenStreamsWhenTheirTokenExpires() {
        cluster.user("brief-user");
        String token = cluster.token(NewToken.of("brief-user").lifetime(Duration.ofSeconds(3)))
                .token();

        try (Call grpc = cluster.stub().open("ProduceStream", token);
                Call direct = cluster.stub().open(Stub.Transport.DIRECT, "FetchStream", token)) {
            assertThat(Timing.await(grpc.end()).summary()).isEqualTo("UNAUTHENTICATED expired");
            assertThat(Timing.await(direct.end()).summary()).isEqualTo("UNAUTHENTICATED expired");
        }
        assertThat(Timing.await(cluster.stub().present(token)).summary()).isEqualTo("UNAUTHENTICATED expired");
    }

    @Test
    void shouldApplyANewRuleToOpenStreams() {
        String token = cluster.user("denied-later").token();
        Topic topic = servedTopic("denied-later");
        List<Call> producers = producers(topic, token);
        List<Call> consumers = consumers(topic, token);

        access.addRules(List.of(AccessRule.deny("denied-later", Operation.ALL, Resource.topic(topic.name()))))
                .join();
        cluster.awaitChanges();

        assertThat(producers)
                .allSatisfy(producer -> assertThat(
                                producer.send(oneRecord(topic)).verdict().code())
                        .isEqualTo(Status.Code.PERMISSION_DENIED));
        assertThat(consumers)
                .allSatisfy(consumer -> assertThat(Stream.generate(consumer::verdict)
                                .dropWhile(Verdict::isOk)
                                .findFirst())
                        .map(Verdict::code)
                        .contains(Status.Code.PERMISSION_DENIED));
        assertThat(Dump.of(cluster.admin(), "denied-later", topic)).hasSameSizeAs(producers);
        Stream.concat(producers.stream(), consumers.stream()).forEach(Call::close);
    }

    /** A topic named like its user, whose leader takes requests: a stub does not ask twice. */
    private Topic servedTopic(String user) {
        Topic topic = cluster.topic(NewTopic.named(user).partitions(1), user);
        assertThat(Dump.of(cluster.admin(), user, topic)).isEmpty();
        return topic;
    }

    /** One on each transport; each has one acknowledged record. */
    private List<Call> producers(Topic topic, String token) {
        return working(topic, "ProduceStream", token, oneRecord(topic));
    }

    /** One on each transport; each has got an answer. */
    private List<Call> consumers(Topic topic, String token) {
        return working(
                topic,
                "FetchStream",
                token,
                "credit {bytes: 1000000}",
                "open {subscription: 1 topic_id: " + cluster.idOf(topic.name()) + "}");
    }

    private List<Call> working(Topic topic, String method, String token, String... requests) {
        List<Call> calls = new ArrayList<>();
        for (Stub.Transport transport : Stub.Transport.values()) {
            Call call = cluster.leaderOf(topic).open(transport, method, token);
            Stream.of(requests).forEach(call::send);
            assertThat(call.verdict()).matches(Verdict::isOk);
            calls.add(call);
        }
        return calls;
    }

    private static String oneRecord(Topic topic) {
        return "topic: '" + topic.name() + "' records {records {value: '8 bytes.'}}";
    }
}
