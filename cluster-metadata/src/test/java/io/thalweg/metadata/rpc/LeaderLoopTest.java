package io.thalweg.metadata.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.controller.LeaderListener;
import io.thalweg.metadata.controller.Supervision;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Voter;
import io.thalweg.metadata.quorum.AppliedLog;
import io.thalweg.metadata.quorum.Leadership;
import io.thalweg.metadata.quorum.MetadataQuorum;
import io.thalweg.metadata.quorum.PortProbe;
import io.thalweg.metadata.quorum.VoterGroup;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LeaderLoopTest {
    private static final UUID CLUSTER = new UUID(1, 1);

    private final Semaphore steps = new Semaphore(0);

    @Test
    void shouldSleepOnAFollowerUntilItIsWoken() throws Exception {
        Duration hour = Duration.ofHours(1);
        var settings = new LeaderSettings(
                CLUSTER, 1, Supervision.of(2_000, false, 200, 0), hour, hour, () -> false, () -> 0, () -> 0);

        try (var loop = new LeaderLoop(
                settings,
                follower(MetadataQuorum.class),
                follower(VoterGroup.class),
                follower(PortProbe.class),
                follower(LeaderListener.class))) {
            assertThat(steps.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
            assertThat(steps.tryAcquire(200, TimeUnit.MILLISECONDS)).isFalse();

            loop.wake();

            assertThat(steps.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
        }
    }

    private <T> T follower(Class<T> port) {
        InvocationHandler handler = (proxy, method, arguments) -> switch (method.getName()) {
            case "applied" -> new AppliedLog(ClusterImage.empty(CLUSTER));
            case "leadership" -> {
                steps.release();
                yield new Leadership(1, false, new Voter(2, "127.0.0.1", 7100, 7200), 0);
            }
            default -> throw new AssertionError("a follower called " + method);
        };
        return port.cast(Proxy.newProxyInstance(port.getClassLoader(), new Class<?>[] {port}, handler));
    }
}
