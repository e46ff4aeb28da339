package io.thalweg.metadata.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.harness.Slow;
import io.thalweg.metadata.Concurrently;
import io.thalweg.metadata.FreePorts;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.quorum.ProposalOutcome;
import io.thalweg.metadata.rpc.TcpPortProbe;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
final class RaftVoterTest {

    private static final Command TICK = new Command.Tick(1_000, List.of());

    @TempDir
    private Path directory;

    @Test
    void shouldFormOnIpv6Addresses() throws IOException {
        assumeThat(NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .anyMatch(address -> address instanceof Inet6Address && address.isLoopbackAddress()))
                .as("this machine has IPv6")
                .isTrue();
        try (RaftVoters voters = RaftVoters.onIpv6(directory, 2)) {
            voters.awaitEqualImages(voters.apply(TICK).index());
        }
    }

    @Test
    void shouldEndWhenTheRaftServerHangs() throws IOException, InterruptedException {
        CountDownLatch hangs = new CountDownLatch(1);
        CountDownLatch never = new CountDownLatch(1);
        try (RaftVoters voters = RaftVoters.started(directory, 1)) {
            voters.apply(TICK);
            RaftVoter voter = voters.voter(1);
            voter.applied().onChange(() -> {
                hangs.countDown();
                awaitQuietly(never);
            });
            voter.submit(new Command.Tick(2_000, List.of()));
            awaitQuietly(hangs);

            assertThat(CompletableFuture.runAsync(voter::close))
                    .succeedsWithin(ServerEnd.LONGEST_CLOSE.multipliedBy(3));
        } finally {
            never.countDown();
            awaitAbandonedClose();
        }
    }

    /** The released server finishes its close in the background, and writes a snapshot while it does. */
    private static void awaitAbandonedClose() throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals("metadata-close")) {
                thread.join(RaftVoters.LIMIT.toMillis());
                assertThat(thread.isAlive())
                        .as("the Raft server is still closing")
                        .isFalse();
            }
        }
    }

    @Test
    void shouldReleaseItsPortBeforeCloseReturns() throws IOException {
        try (RaftVoters voters = RaftVoters.started(directory, 1)) {
            voters.kill(1);

            assertThat(FreePorts.isFree(voters.settings(1).voterBind().port())).isTrue();
        }
    }

    @Test
    void shouldStopAServerWhoseStartEndsAfterTheClose() throws IOException {
        try (RaftVoters voters = RaftVoters.started(directory, 1)) {
            voters.apply(TICK);
            voters.stop(1);
            RaftVoter voter = voters.create(1);

            voter.close();
            voter.resume();

            assertThat(FreePorts.isFree(voters.settings(1).voterBind().port())).isTrue();
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void shouldGoOnWithAnotherLeaderWhenTheLeaderDies() throws IOException {
        try (RaftVoters voters = RaftVoters.started(directory, 3)) {
            long before = voters.apply(TICK).index();
            int dead = voters.leader();

            voters.kill(dead);

            ProposalOutcome.Applied after = voters.apply(new Command.Tick(2_000, List.of()));
            assertThat(voters.leader()).isNotEqualTo(dead);
            assertThat(after.index()).isGreaterThan(before);
            voters.start(dead);
            voters.awaitEqualImages(after.index());
        }
    }

    /** Ratis by itself looks for a majority only when the leader is given nothing for a while. */
    @Test
    void shouldNeitherApplyNorLeadWithoutAMajorityWhileItIsGivenCommands() throws IOException {
        ScheduledExecutorService commands = Executors.newSingleThreadScheduledExecutor();
        try (RaftVoters voters = RaftVoters.started(directory, 3)) {
            voters.apply(TICK);
            RaftVoter leader = voters.voter(voters.leader());
            commands.scheduleAtFixedRate(() -> leader.submit(TICK), 0, 10, TimeUnit.MILLISECONDS);

            Concurrently.forEach(
                    voters.all().stream().filter(voter -> voter != leader).toList(), RaftVoter::closeAbruptly);

            assertThat(leader.submit(TICK))
                    .succeedsWithin(RaftVoters.LIMIT)
                    .isNotInstanceOf(ProposalOutcome.Applied.class);
            await().atMost(RaftVoters.LIMIT).until(() -> !leader.leadership().leading());
        } finally {
            commands.shutdownNow();
        }
    }

    @Test
    void shouldReplaceALeaderWhoseProcessIsDeadWithoutWaiting() throws IOException {
        try (RaftVoters voters = RaftVoters.patient(directory, 3, 3);
                TcpPortProbe probe = new TcpPortProbe(System::nanoTime)) {
            voters.awaitEqualImages(voters.apply(TICK).index());
            int dead = voters.leader();
            long term = voters.voter(dead).leadership().term();

            voters.kill(dead);

            await().atMost(RaftVoters.PATIENCE)
                    .pollInterval(20, TimeUnit.MILLISECONDS)
                    .until(() -> {
                        // Only one: on a slow machine, a second would stand before the first has asked for its vote.
                        voters.voter(dead % 3 + 1).suspectLeader(probe);
                        return voters.leaderNow() > 0;
                    });
            assertThat(voters.voter(voters.leader()).leadership().term()).isEqualTo(term + 1);
            assertThat(voters.apply(TICK).reply().accepted()).isTrue();
        }
    }

    @Test
    void shouldHandTheLeadershipOverBeforeItStops() throws IOException {
        try (RaftVoters voters = RaftVoters.patient(directory, 3, 3)) {
            voters.awaitEqualImages(voters.apply(TICK).index());
            int leader = voters.leader();
            long term = voters.voter(leader).leadership().term();

            voters.stop(leader);

            await("an election before any timeout")
                    .atMost(RaftVoters.PATIENCE.dividedBy(2))
                    .until(() -> voters.all().stream()
                            .anyMatch(voter -> voter.leadership().term() > term));
            assertThat(voters.apply(TICK).reply().accepted()).isTrue();
        }
    }

    @Test
    void shouldHaveTheSameImageAfterARestart() throws IOException {
        try (RaftVoters voters = RaftVoters.started(directory, 1)) {
            long index = voters.apply(TICK).index();
            long digest = voters.voter(1).applied().image().digest();

            voters.kill(1);
            voters.start(1);
            voters.leader();
            voters.awaitEqualImages(index);
            assertThat(voters.voter(1).applied().image().digest()).isEqualTo(digest);

            voters.stop(1);
            voters.start(1);
            assertThat(voters.voter(1).applied().image().index()).isGreaterThanOrEqualTo(index);
            assertThat(voters.voter(1).applied().image().digest()).isEqualTo(digest);
        }
    }

    @Test
    void shouldKnowThatTheFolderItVotedWithIsGone() throws IOException {
        try (RaftVoters voters = RaftVoters.started(directory, 1)) {
            voters.apply(TICK);
            voters.stop(1);
            delete(voters.raftDirectory(1));

            RaftVoter voter = voters.create(1);
            assertThat(voter.seat()).isEqualTo(VoterSeat.LOST);
        }
    }

    @Test
    void shouldInstallASnapshotOnAVoterThatIsFarBehind() throws IOException {
        ConsensusSettings.Snapshots often =
                new ConsensusSettings.Snapshots(400, ConsensusSettings.Snapshots.DEFAULT.interval(), 0);
        try (RaftVoters voters = new RaftVoters(directory, 3, often)) {
            voters.startAll();
            voters.apply(TICK);
            int behind = voters.follower();
            voters.stop(behind);
            voters.applyMany(10);
            // Ratis drops whole log files only, at a snapshot, and 1,024 entries at least. A new term ends a file.
            int leader = voters.leader();
            voters.kill(leader);
            voters.start(leader);
            await().atMost(RaftVoters.LIMIT.multipliedBy(2)).until(() -> {
                voters.applyMany(200);
                return !voters.keepTheBeginning();
            });
            long index = voters.apply(new Command.Tick(5_000, List.of())).index();

            RaftVoter late = voters.start(behind);

            voters.awaitEqualImages(index);
            assertThat(late.applied().after(1, Long.MAX_VALUE))
                    .as("entries from the beginning")
                    .isNull();
            assertThat(voters.fatal).isEmpty();
        }
    }

    @Test
    void shouldSetADamagedSnapshotAsideAndReplayTheLog() throws IOException {
        try (RaftVoters voters = RaftVoters.started(directory, 1)) {
            voters.apply(TICK);
            voters.stop(1);
            Path snapshot = snapshots(voters.raftDirectory(1)).get(0);
            byte[] bytes = Files.readAllBytes(snapshot);
            bytes[bytes.length / 2] ^= 1;
            Files.write(snapshot, bytes);

            voters.start(1);

            voters.awaitEqualImages(voters.apply(TICK).index());
            assertThat(voters.voter(1).applied().image().timeMillis()).isEqualTo(1_000);
        }
    }

    @Test
    void shouldRefuseAVoteThatWentBack() throws IOException {
        try (RaftVoters voters = RaftVoters.started(directory, 1)) {
            voters.apply(TICK);
            voters.stop(1);
            Path vote = find(voters.raftDirectory(1), "raft-meta");
            String sound = Files.readString(vote);

            for (String wrong : List.of("term=0", "germ=1", "term=x", "")) {
                Files.writeString(vote, sound.replaceAll("term=\\d+", wrong));
                assertThatThrownBy(() -> voters.start(1))
                        .as(wrong)
                        .isInstanceOf(ConsensusRefusal.class)
                        .hasMessageContaining("vote twice");
            }
            Files.delete(vote);
            assertThatThrownBy(() -> voters.start(1)).isInstanceOf(ConsensusRefusal.class);
            Files.writeString(vote, sound);

            voters.start(1);
            voters.apply(TICK);
        }
    }

    @Test
    void shouldRefuseADamagedLogAndCutATornOne() throws IOException {
        try (RaftVoters voters = RaftVoters.started(directory, 1)) {
            voters.apply(TICK);
            voters.kill(1);
            Path log = find(voters.raftDirectory(1), "log_inprogress_\\d+");
            byte[] sound = Files.readAllBytes(log);

            byte[] wrong = sound.clone();
            wrong[9] ^= 1;
            Files.write(log, wrong);
            assertThatThrownBy(() -> voters.start(1))
                    .isInstanceOf(ConsensusRefusal.class)
                    .hasMessageContaining("damaged at byte 8, entry 0");

            byte[] torn = Arrays.copyOf(sound, sound.length + 8_192);
            torn[sound.length + 5_000] = 7;
            Files.write(log, torn);
            voters.start(1);
            voters.awaitEqualImages(voters.apply(TICK).index());
            assertThat(voters.fatal).isEmpty();
        }
    }

    private static Path find(Path root, String name) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.getFileName().toString().matches(name))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static List<Path> snapshots(Path raft) throws IOException {
        try (Stream<Path> files = Files.walk(raft)) {
            return files.filter(file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d+"))
                    .toList();
        }
    }

    private static void delete(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
