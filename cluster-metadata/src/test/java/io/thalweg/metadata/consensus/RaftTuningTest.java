package io.thalweg.metadata.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.harness.Slow;
import io.thalweg.metadata.command.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RaftTuningTest {

    @TempDir
    private Path directory;

    @Test
    void shouldRefuseEveryValueThatMakesTheLogUnsafe() throws IOException {
        refuses(properties -> RaftServerConfigKeys.Log.setUseMemory(properties, true));
        refuses(properties -> RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, true));
        refuses(properties -> RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, true));
        refuses(properties -> RaftServerConfigKeys.Log.setCorruptionPolicy(
                properties, RaftServerConfigKeys.Log.CorruptionPolicy.WARN_AND_RETURN));
        refuses(properties -> RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, true));
        refuses(properties -> RaftServerConfigKeys.LeaderElection.setPreVote(properties, false));
        refuses(properties -> RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, -1));
        refuses(properties ->
                RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf("1MB")));
    }

    @Test
    @Slow
    void shouldKeepTheLogInADirectoryWithACommaAndAVariableInItsName() throws IOException {
        Path data = Files.createDirectory(directory.resolve("Acme, Inc ${user.name}"));
        try (RaftVoters voters = RaftVoters.started(data, 1)) {
            long index = voters.apply(new Command.Tick(1_000, List.of())).index();

            voters.kill(1);
            voters.start(1);

            voters.awaitEqualImages(index);
            assertThat(voters.voter(1).applied().image().timeMillis()).isEqualTo(1_000);
        }
        assertThat(directory.toFile().listFiles()).containsExactly(data.toFile());
    }

    private void refuses(Consumer<RaftProperties> change) throws IOException {
        RaftProperties properties;
        try (RaftVoters voters = new RaftVoters(directory, 1, ConsensusSettings.Snapshots.DEFAULT)) {
            properties = RaftTuning.properties(voters.settings(1));
        }
        assertThatCode(() -> RaftTuning.verify(properties)).doesNotThrowAnyException();

        change.accept(properties);

        assertThatThrownBy(() -> RaftTuning.verify(properties))
                .isInstanceOf(IllegalStateException.class)
                .satisfies(failure -> assertThat(failure).hasMessageContaining("raft.server."));
    }
}
