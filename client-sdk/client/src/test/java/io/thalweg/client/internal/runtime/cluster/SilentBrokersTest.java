package io.thalweg.client.internal.runtime.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class SilentBrokersTest {
    private static final BrokerAddress SILENT = new BrokerAddress("127.0.0.1", 1);
    private static final BrokerAddress OTHER = new BrokerAddress("127.0.0.1", 2);

    private final List<CompletableFuture<String>> probes = new ArrayList<>();
    private final SilentBrokers brokers = new SilentBrokers(broker -> {
        var probe = new CompletableFuture<String>();
        probes.add(probe);
        return probe;
    });

    @ParameterizedTest
    @EnumSource(names = {"TIMED_OUT", "CONNECTION_LOST"})
    void shouldSendOnlyOneProbeAtATimeUntilTheBrokerResponds(ErrorReason silence) {
        failCall(silence);

        assertThat(isSent(SILENT)).isFalse();
        assertThat(isSent(OTHER)).isTrue();
        assertThat(probes).hasSize(1);

        probes.get(0).completeExceptionally(ThalwegException.of(silence, "no response"));
        assertThat(isSent(SILENT)).isFalse();
        assertThat(isSent(SILENT)).isFalse();
        assertThat(probes).hasSize(2);

        probes.get(1).complete("response");
        assertThat(isSent(SILENT)).isTrue();
        assertThat(probes).hasSize(2);
    }

    @Test
    void shouldCountARejectedProbeAsAResponse() {
        failCall(ErrorReason.TIMED_OUT);

        probes.get(0).completeExceptionally(ThalwegException.of(ErrorReason.INVALID_REQUEST, "unknown method"));

        assertThat(isSent(SILENT)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_LEADER", "DISK_FULL", "UNREACHABLE"})
    void shouldKeepSendingAfterAQuickFailure(ErrorReason reason) {
        failCall(reason);

        assertThat(isSent(SILENT)).isTrue();
        assertThat(probes).isEmpty();
    }

    private void failCall(ErrorReason reason) {
        assertThat(brokers.unlessSilent(
                        SILENT, broker -> CompletableFuture.failedFuture(ThalwegException.of(reason, "failed"))))
                .isCompletedExceptionally();
    }

    private boolean isSent(BrokerAddress broker) {
        return !brokers.unlessSilent(broker, CompletableFuture::completedFuture).isCompletedExceptionally();
    }
}
