package io.thalweg.metadata.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.controller.LeaderListener;
import io.thalweg.metadata.controller.Supervision;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Voter;
import io.thalweg.metadata.quorum.AppliedEntry;
import io.thalweg.metadata.quorum.AppliedLog;
import io.thalweg.metadata.quorum.Leadership;
import io.thalweg.metadata.quorum.MetadataQuorum;
import io.thalweg.metadata.quorum.PortProbe;
import io.thalweg.metadata.quorum.VoterGroup;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class LeaderLoopTest {
    private static final UUID CLUSTER = new UUID(1, 1);

    private final Semaphore steps = new Semaphore(0);

    @Test
    void shouldSleepOnAFollowerUntilItIsWoken() throws Exception {
        Duration hour = Duration.ofHours(1);
        var settings = new LeaderSettings(
                CLUSTER, 1, Supervision.of(2_000, false, 200, 0), hour, hour, false, () -> false, () -> 0, () -> 0);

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

    @Test
    void shouldWaitForTheLeasesThatTheLastTickExtended() throws Exception {
        ClusterFixture cluster = ClusterFixture.withBrokers(3);
        var applied = new AppliedLog(cluster.image());
        var tick = new Command.Tick(0, List.of(), List.of(new BrokerId(3)));
        cluster.accept(tick);
        applied.add(new AppliedEntry(cluster.image().index(), tick, 1), cluster.image());
        var fence = new CompletableFuture<Command.FenceBrokers>();
        InvocationHandler leader = (proxy, method, arguments) -> switch (method.getName()) {
            case "applied" -> applied;
            case "leadership" -> new Leadership(1, true, null, Leadership.FOLLOWS_NONE);
            case "positions" -> List.of();
            case "submit" -> {
                if (arguments[0] instanceof Command.FenceBrokers command) {
                    fence.complete(command);
                }
                yield new CompletableFuture<>();
            }
            default -> null;
        };
        var now = new AtomicLong();
        Duration second = Duration.ofSeconds(1);
        var settings = new LeaderSettings(
                CLUSTER,
                1,
                Supervision.of(2_000, false, 200, 0),
                second,
                second,
                false,
                () -> false,
                now::get,
                now::get);

        try (var loop = new LeaderLoop(
                settings,
                proxy(MetadataQuorum.class, leader),
                proxy(VoterGroup.class, leader),
                proxy(PortProbe.class, leader),
                proxy(LeaderListener.class, leader))) {
            loop.repeat(1, () -> {
                now.addAndGet(100);
                loop.wake();
            });

            assertThat(fence.get(1, TimeUnit.MINUTES).brokers())
                    .containsExactly(cluster.identity(1), cluster.identity(2));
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
        return proxy(port, handler);
    }

    private static <T> T proxy(Class<T> port, InvocationHandler handler) {
        return port.cast(Proxy.newProxyInstance(port.getClassLoader(), new Class<?>[] {port}, handler));
    }
}
