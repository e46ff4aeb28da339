package io.thalweg.client;

import static io.thalweg.client.ListenerRig.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerHealth.State;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A listener that cannot do its work reports why, and recovers when the cause is gone. */
final class ListenerHealthTest {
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
}
