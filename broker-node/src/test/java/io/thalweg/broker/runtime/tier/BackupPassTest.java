package io.thalweg.broker.runtime.tier;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.runtime.testing.DirectMetadata;
import io.thalweg.broker.tier.BackupWriter;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BackupState;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.Tiering;
import io.thalweg.metadata.planning.QuorumRecovery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three brokers with the production passes and metadata, and with writers that store one object per cut. */
final class BackupPassTest {
    private final DirectMetadata metadata = new DirectMetadata(new UUID(1, 1));
    private final List<Host> hosts =
            IntStream.rangeClosed(1, 3).mapToObj(Host::new).toList();
    private long nowMillis;
    private long maxAgeMillis;
    private int secrets;
    private boolean deniesDeletes;
    private boolean nearLimit;
    private Optional<String> defect = Optional.empty();
    private boolean owned = true;

    @BeforeEach
    void enable() {
        metadata.apply(new TierChange.Enable(new TierLocation("s3://bucket", "", ""), new UUID(4, 4)).command());
        metadata.apply(new TierChange.SetBackup(true).command());
        assertThat(health().warning().orElseThrow()).contains("first copy");
        run(100);
    }

    @Test
    void shouldKeepOneWriterWithFewCommandsEvenIfDeletionsFail() {
        deniesDeletes = true;
        run(30);
        int commands = metadata.proposed().size();
        run(600);
        assertThat(hosts).extracting(host -> host.terms.size()).containsExactly(1, 0, 0);
        assertThat(maxAgeMillis).isLessThanOrEqualTo(20_000);
        assertThat(metadata.proposed()).hasSize(commands + 600 / 5 + 600 / 20);
        assertThat(health().warning().orElseThrow()).contains("old objects", "denied");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dies", "hangs", "loses the bucket", "loses the metadata"})
    void shouldStayWithinAMinuteAndFenceAWriterThat(String fault) {
        Host first = hosts.get(0);
        switch (fault) {
            case "dies" -> {
                metadata.disconnect(1);
                metadata.apply(new Command.FenceBrokers(List.of(first.identity)));
            }
            case "hangs" -> first.hangs = true;
            case "loses the bucket" -> first.bucket.setDown(true);
            default -> metadata.disconnect(1);
        }
        run(50);
        assertThat(state().writer().broker()).isEqualTo(2);
        assertThat(maxAgeMillis).isLessThan(45_000);
        assertThat(health().warning()).isEmpty();

        // The first broker can propose again, and may still have its old image.
        metadata.connect(1, (image, changes) -> {});
        BackupState.Cut cut = state().cut();
        assertThat(CompletableFuture.supplyAsync(
                                () -> first.terms
                                        .get(0)
                                        .commit(cut.sequence(), new BackupState.Cut(999, "stale", 1, 1)),
                                Runnable::run)
                        .exceptionally(failure -> false)
                        .join())
                .isFalse();
        assertThat(state().cut()).isEqualTo(cut);
    }

    @Test
    void shouldReportADefectOfTheCutEvenIfTheSweepFails() {
        deniesDeletes = true;
        defect = Optional.of(BackupWriter.DAMAGED + "a pack is missing");
        run(30);
        assertThat(health().warning()).isEqualTo(defect);
        assertThat(health().damaged()).isTrue();
    }

    @Test
    void shouldWarnWhileTheWriterIsNearALimit() {
        nearLimit = true;
        run(30);
        assertThat(health().warning()).hasValue("the continuous backup is near a limit: its index is large");
        nearLimit = false;
        run(30);
        assertThat(health().warning()).isEmpty();
    }

    @Test
    void shouldKeepASlowWriterThatMakesProgress() {
        hosts.get(0).hangs = true;
        for (int step = 0; step < 30; step++) {
            hosts.get(0).progress++;
            run(10);
        }
        assertThat(hosts).extracting(host -> host.terms.size()).containsExactly(1, 0, 0);
        assertThat(health().warning().orElseThrow()).contains("lacks the last 3", "broker 1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportAFailureOfAllWritersAndHoldDeletions(boolean bug) {
        hosts.forEach(host -> {
            host.broken = bug;
            host.bucket.setDown(!bug);
        });
        run(300);
        metadata.apply(new TierChange.CommitCatalog(metadata.image().index()).command());
        assertThat(health().warning().orElseThrow())
                .contains("lacks the last 3", bug ? "StackOverflowError" : "the bucket is down");
        assertThat(requireNonNull(metadata.image().tiering()).deletableIndex())
                .isEqualTo(state().cut().imageIndex());

        hosts.forEach(host -> {
            host.broken = false;
            host.bucket.setDown(false);
        });
        run(10);
        assertThat(health().warning()).isEmpty();
        assertThat(openWriters()).isOne();
    }

    @Test
    void shouldNotUseTheBucketOfAnotherCluster() {
        owned = false;
        hosts.get(0).bucket.objects().clear();
        assertThatThrownBy(() -> hosts.get(0).terms.get(0).store().delete("cut"))
                .hasMessageContaining("no longer");
        run(300);
        assertThat(hosts).allMatch(host -> host.bucket.objects().isEmpty());
        assertThat(openWriters()).isZero();
    }

    @Test
    void shouldExpireADisabledBackupAndThenRest() {
        metadata.apply(new TierChange.SetBackup(false).command());
        run(30);
        assertThat(state().mode()).isEqualTo(BackupState.Mode.EXPIRING);
        run(300);
        assertThat(state().mode()).isEqualTo(BackupState.Mode.OFF);
        assertThat(hosts.get(0).bucket.objects()).isEmpty();
        assertThat(openWriters()).isZero();
        assertThat(health().ageMillis()).isZero();
    }

    @Test
    void shouldEndTheTermInAMoveAndInARecovery() {
        var survivor = new QuorumRecovery.Survivor(new BrokerId(1), Set.of(), Map.of(), 0, 0, 1, Map.of());
        Tiering recovered = requireNonNull(QuorumRecovery.image(metadata.image(), survivor, partition -> partition)
                .tiering());
        assertThat(recovered.backsUp()).isTrue();
        assertThat(recovered.backup().writer().term()).isEmpty();

        metadata.apply(new TierChange.Move(new TierLocation("s3://other", "", "")).command());
        assertThat(state().writer().term()).isEmpty();
        run(60);
        assertThat(maxAgeMillis).isLessThan(25_000);
    }

    private void run(int seconds) {
        for (int pass = 0; pass < 2 * seconds; pass++) {
            nowMillis += 500;
            for (Host host : hosts) {
                host.pass.run(nowMillis);
                while (!host.hangs && !host.tasks.isEmpty()) {
                    host.tasks.remove().run();
                }
            }
            maxAgeMillis = Math.max(maxAgeMillis, health().ageMillis());
        }
    }

    private int openWriters() {
        return hosts.stream().mapToInt(host -> host.terms.size() - host.closed).sum();
    }

    private BackupState state() {
        return requireNonNull(metadata.image().tiering()).backup();
    }

    private BackupHealth health() {
        return new BackupHealth(state(), nowMillis);
    }

    private final class Host implements BackupWriter {
        final MemoryTierStore bucket = new MemoryTierStore();
        final Deque<Runnable> tasks = new ArrayDeque<>();
        final List<BackupWriter.Term> terms = new ArrayList<>();
        final BrokerIdentity identity;
        final BackupPass pass;
        ClusterImage image = metadata.image();
        boolean hangs;
        boolean broken;
        long progress;
        int closed;

        Host(int id) {
            identity = MovingCluster.register(metadata, id);
            metadata.apply(new Command.ActivateBroker(identity));
            metadata.connect(id, (next, changes) -> image = next);
            pass = new BackupPass(
                    identity.id(),
                    500,
                    new BackupPass.Ports(
                            metadata.linkOf(id),
                            () -> image,
                            () -> CompletableFuture.completedFuture(image),
                            () -> owned,
                            images -> new EnabledTierStore(images, location -> bucket),
                            tasks::add,
                            () -> "secret" + secrets++,
                            (secret, term) -> {
                                terms.add(term);
                                return this;
                            }));
        }

        @Override
        public void write() {
            if (broken) {
                throw new StackOverflowError();
            }
            BackupWriter.Term term = terms.get(terms.size() - 1);
            long last =
                    requireNonNull(term.currentImage().tiering()).backup().cut().sequence();
            term.store().put("cut" + last, new byte[0]);
            // A writer that has lost the metadata waits for it.
            hangs = metadata.image().index() > image.index();
            if (!hangs) {
                term.commit(last, new BackupState.Cut(last + 1, "cut" + last, nowMillis, image.index()));
            }
        }

        @Override
        public Optional<String> defect() {
            return defect;
        }

        @Override
        public void sweep() {
            if (deniesDeletes) {
                throw new TierFailure(TierFailure.Kind.DENIED, "denied");
            }
        }

        @Override
        public Optional<String> warning() {
            return nearLimit ? Optional.of("its index is large") : Optional.empty();
        }

        @Override
        public boolean expire() {
            return bucket.objects().pollFirstEntry() == null;
        }

        @Override
        public long progress() {
            return progress;
        }

        @Override
        public void close() {
            closed++;
        }
    }
}
