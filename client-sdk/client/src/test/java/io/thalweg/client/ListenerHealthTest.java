package io.thalweg.client;

import static io.thalweg.client.ListenerRig.staysTrue;
import static io.thalweg.client.ListenerRig.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.ListenerHealth.State;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.serde.Serdes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A listener that cannot do its work reports why, and recovers when the cause is gone. */
final class ListenerHealthTest {
    private final AtomicReference<String> accepted = new AtomicReference<>("");
    private final ListenerRig rig;

    ListenerHealthTest() throws Exception {
        rig = new ListenerRig();
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void shouldReportAMissingTopicAndReadTheOthers() {
        rig.send(0, "a1");
        Listener listener = rig.listener().topics("orders", "refnuds").start(rig::note);

        until(() -> listener.health().handled() == 1);

        ThalwegException problem = listener.health().problem().orElseThrow();
        assertThat(problem.reason()).isEqualTo(ErrorReason.TOPIC_NOT_FOUND);
        assertThat(problem).hasMessage("group billing waits for topic refnuds, which does not exist");
        assertThat(listener.health().state()).isEqualTo(State.WAITING_FOR_TOPIC);

        rig.cluster.createTopic("refnuds", 1);
        until(() -> listener.health().state() == State.RUNNING);
        assertThat(listener.health().problem()).isEmpty();
    }

    @Test
    void shouldReportADeletedTopicAndStillCloseNormally() {
        Listener listener = rig.listener().start(rig::note);
        until(() -> listener.health().state() == State.RUNNING);

        rig.cluster.deleteTopic("orders");

        until(() -> listener.health().state() == State.WAITING_FOR_TOPIC);
        listener.pause();
        assertThat(listener.health().state()).isEqualTo(State.PAUSED);
        assertThat(listener.health().problem()).isPresent();
        listener.closeAsync().join();
        assertThat(listener.health().state()).isEqualTo(State.STOPPED);
    }

    @Test
    void shouldWaitForARenewedTokenAndResendItsOutput(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("token"), "first");
        rig.send(0, "a1");
        try (ThalwegClient client =
                rig.cluster.client().credentials(Credentials.tokenFile(file)).connect()) {
            var producer = client.producer(Serdes.string(), Serdes.string()).build();
            Listener listener = listenerOf(client).start((record, out) -> {
                acceptOnly("second");
                out.send(producer, "invoices", record.key(), record.value());
            });

            awaitRejection(listener);
            Files.delete(file);
            staysTrue(() -> listener.health().state() == State.DISCONNECTED);
            Files.writeString(file, "second");

            until(() -> listener.health().handled() == 1 && listener.health().state() == State.RUNNING);
        }
    }

    @Test
    void shouldJoinOnceItsFirstTokenIsAccepted() {
        rig.send(0, "a1");
        try (ThalwegClient client =
                rig.cluster.client().credentials(Credentials.token("mine")).connect()) {
            rig.cluster.broker(1).tokens().acceptOnly("other");
            rig.cluster.refuseCoordinator(2, io.thalweg.proto.v1.ErrorReason.ERROR_REASON_UNAUTHENTICATED);
            Listener listener = listenerOf(client).start(rig::note);

            awaitRejection(listener);
            acceptOnly("mine");

            until(() -> listener.health().handled() == 1 && listener.health().state() == State.RUNNING);
        }
    }

    private static ListenerBuilder<String, String> listenerOf(ThalwegClient client) {
        return client.listener(Serdes.string(), Serdes.string())
                .group("billing")
                .topics("orders");
    }

    private void acceptOnly(String token) {
        if (!token.equals(accepted.getAndSet(token))) {
            rig.cluster.broker(1).tokens().acceptOnly(token);
            rig.cluster.broker(1).breakStreams();
        }
    }

    private static void awaitRejection(Listener listener) {
        until(() -> listener.health()
                .problem()
                .filter(problem -> problem.reason() == ErrorReason.UNAUTHENTICATED)
                .isPresent());
        assertThat(listener.health().state()).isEqualTo(State.DISCONNECTED);
    }
}
