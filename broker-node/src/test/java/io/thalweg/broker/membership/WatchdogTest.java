package io.thalweg.broker.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.RestartKind;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WatchdogTest implements Watchdog.Probes {
    private final List<CompletableFuture<Boolean>> writes = new ArrayList<>();
    private final List<CompletableFuture<Boolean>> pings = new ArrayList<>();
    private ClusterImage image = ClusterImage.empty(new UUID(1, 1));
    private long now;
    private long storeOperation;
    private boolean diskHangs;
    private boolean networkIsBusy;
    private long cpuWaitPerTick;
    private long cpuWaitMillis;
    private final CpuShortage cpu = new CpuShortage();
    private final Watchdog watchdog = new Watchdog(new BrokerId(1), this, cpu, () -> now);

    private void pass(long millis) {
        for (long end = now + millis; now < end; ) {
            now += Watchdog.TICK_MILLIS;
            cpuWaitMillis += cpuWaitPerTick;
            watchdog.tick(image);
        }
    }

    private void join(int id) {
        UUID uuid = new UUID(0, id);
        var registration = new BrokerRegistration(
                new BrokerId(id),
                uuid,
                uuid,
                new TreeMap<>(),
                "",
                RestartKind.CLEAN,
                BrokerEpoch.NONE,
                0,
                List.of(),
                FeatureLevel.SUPPORTED);
        image = CommandApply.apply(image, new Command.RegisterBroker(registration), image.index() + 1)
                .image();
        var identity = new BrokerIdentity(registration.id(), new BrokerEpoch(image.index()));
        image = CommandApply.apply(image, new Command.ActivateBroker(identity), image.index() + 1)
                .image();
    }

    @Test
    void shouldReportTheAgeOfAHungProbeAndStartNoOther() {
        diskHangs = true;

        pass(3_600_100);

        assertThat(watchdog.vitals().diskMillis()).isEqualTo(3_600_000);
        assertThat(writes).hasSize(1);
    }

    @Test
    void shouldNotBlameTheDiskForAPauseOfTheProcess() {
        diskHangs = true;
        storeOperation = 1;
        pass(100);

        now += 10_000;
        writes.get(0).complete(true);
        pass(100);

        assertThat(watchdog.vitals().diskMillis()).isZero();
    }

    @Test
    void shouldReportAStuckStoreAlthoughTheProbesComplete() {
        storeOperation = 1;
        pass(5_000);
        assertThat(watchdog.vitals().diskMillis()).isZero();

        pass(100);
        assertThat(watchdog.vitals().diskMillis()).isEqualTo(5_000);
    }

    @Test
    void shouldSubtractTheUsualRoundTripOfADistantPeer() {
        join(2);
        pass(400);
        pings.get(0).complete(true);

        pass(400);
        assertThat(watchdog.vitals().linkMillis()).containsEntry(2, 0L);

        pass(200);
        assertThat(watchdog.vitals().linkMillis()).containsEntry(2, 200L);
    }

    @Test
    void shouldReportALinkThatRejectsConnections() {
        join(2);
        pass(100);
        pings.get(0).complete(true);
        pass(100);

        pings.get(1).cancel(false);
        pass(1_000);
        assertThat(watchdog.vitals().linkMillis()).containsEntry(2, 0L);

        pings.get(2).cancel(false);
        pass(100);
        assertThat(watchdog.vitals().linkMillis()).containsEntry(2, 1_000L);
    }

    @Test
    void shouldPingThePeersOfALargeClusterInTurn() {
        IntStream.rangeClosed(1, 31).forEach(this::join);

        pass(100);
        assertThat(pings).hasSize(2);

        pass(1_400);
        assertThat(pings).hasSize(30);
    }

    @Test
    void shouldReportStarvationAtOnceButWarnOnlyIfItLasts() {
        cpuWaitPerTick = 40;
        pass(1_000);
        assertThat(watchdog.vitals().starved()).isTrue();
        assertThat(cpu.isLasting()).isFalse();

        pass(30_000);
        cpuWaitPerTick = 0;
        pass(9_000);
        assertThat(cpu.isLasting()).isTrue();

        pass(5_000);
        assertThat(watchdog.vitals().starved()).isFalse();
        assertThat(cpu.isLasting()).isFalse();
    }

    @Test
    void shouldTakeNeitherShortWaitsNorAPauseForStarvation() {
        cpuWaitPerTick = 10;
        pass(60_000);

        now += 10_000;
        pass(100);

        assertThat(watchdog.vitals().starved()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTakeABusyNetworkThreadForStarvationUnlessTheDiskHangs(boolean hung) {
        networkIsBusy = true;
        diskHangs = hung;

        pass(700);

        assertThat(watchdog.vitals().starved()).isEqualTo(!hung);
    }

    @Override
    public CompletableFuture<?> networkThreads() {
        return networkIsBusy ? new CompletableFuture<>() : CompletableFuture.completedFuture(true);
    }

    @Override
    public long cpuWaitMillis() {
        return cpuWaitMillis;
    }

    @Override
    public CompletableFuture<?> disk() {
        CompletableFuture<Boolean> write =
                diskHangs ? new CompletableFuture<>() : CompletableFuture.completedFuture(true);
        writes.add(write);
        return write;
    }

    @Override
    public CompletableFuture<?> ping(Broker peer) {
        var ping = new CompletableFuture<Boolean>();
        pings.add(ping);
        return ping;
    }

    @Override
    public long storeOperation() {
        return storeOperation;
    }
}
