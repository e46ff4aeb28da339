package io.thalweg.metadata.consensus;

import static io.thalweg.metadata.consensus.TestCommands.adminChange;
import static io.thalweg.metadata.consensus.TestCommands.registration;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.harness.Slow;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single voter at feature level 5, on whose directory release 0.4.0 is started. */
@Slow
final class SnapshotAuditTest {
    private final RaftVoters voters;
    private final StoppedDirectory files;

    SnapshotAuditTest(@TempDir Path directory) throws IOException {
        voters = RaftVoters.started(directory, 1);
        files = new StoppedDirectory(voters.settings(1).groupDirectory());
        voters.apply(registration(5));
    }

    @AfterEach
    void stop() {
        voters.close();
        assertThat(voters.fatal).isEmpty();
    }

    @Test
    void shouldReplayFromTheSnapshotThatTheOldReleaseSetAside() throws IOException {
        long changed = voters.apply(adminChange("before")).index();
        voters.stop(1);
        runOldRelease(adminChange("after"));
        files.purgeLog(changed);

        assertThat(offlineGroups()).containsExactly("after", "before");
        assertThat(groupsAfterStart()).containsExactly("after", "before");
    }

    @Test
    void shouldRestoreASnapshotThatNoOtherHasReplaced() throws IOException {
        voters.apply(adminChange("first"));
        voters.stop(1);
        voters.start(1);
        long changed = voters.apply(adminChange("second")).index();
        voters.stop(1);
        files.setSnapshotsAside();
        files.purgeLog(changed);

        assertThat(groupsAfterStart()).containsExactly("first", "second");
    }

    @Test
    void shouldReplayTheWholeLogAfterACrashLoopOfTheOldRelease() throws IOException {
        voters.apply(adminChange("kept"));
        voters.stop(1);
        Files.delete(files.snapshots().get(0));
        for (int start = 0; start < 3; start++) {
            voters.start(1);
            voters.apply(registration(4));
            voters.stop(1);
        }
        for (Path file : files.snapshots()) {
            files.skipAdminChanges(file);
        }

        assertThat(groupsAfterStart()).containsExactly("kept");
        voters.stop(1);
        for (Path file : files.snapshots()) {
            assertThat(SnapshotFolder.verified(file).image().groupSettings()).containsKey("kept");
        }
    }

    @Test
    void shouldKeepAWrongSnapshotThatTheBrokerHasServedWith() throws IOException {
        voters.apply(adminChange("lost"));
        voters.stop(1);
        runOldRelease(registration(5));

        assertThat(groupsAfterStart()).isEmpty();
    }

    @Test
    void shouldChangeNoSnapshotThatAgreesWithTheLog() throws IOException {
        voters.stop(1);
        runOldRelease();

        assertThat(new SnapshotAudit(voters.clusterId, 1, files.group()).examine())
                .isNull();
    }

    @Test
    void shouldRefuseASnapshotOfALaterLevelWithoutSettingItAside() throws IOException {
        voters.apply(new Command.Barrier());
        voters.stop(1);
        files.addToSnapshot(registration(FeatureLevel.SUPPORTED + 1));
        files.addToSnapshot(new Command.FinaliseFeatures(FeatureLevel.SUPPORTED + 1));
        Path snapshot = files.snapshots().get(0);

        assertThatThrownBy(() -> voters.start(1)).hasStackTraceContaining("start this broker with a newer version");
        assertThat(snapshot).exists();
    }

    /** Leaves the files of a start of 0.4.0, whose refused registration is followed by these commands. */
    private void runOldRelease(Command... later) throws IOException {
        voters.start(1);
        assertThat(voters.apply(registration(4)).reply().accepted()).isFalse();
        for (Command command : later) {
            voters.apply(command);
        }
        voters.stop(1);
        files.skipAdminChanges(files.snapshots().get(0));
        files.setSnapshotsAside();
    }

    private Set<String> offlineGroups() throws IOException {
        return audited().read(partition -> true).image().groupSettings().keySet();
    }

    private OfflineVoter audited() throws IOException {
        var voter = new OfflineVoter(voters.clusterId, voters.raftDirectory(1));
        voter.repairSnapshots(1);
        return voter;
    }

    private Set<String> groupsAfterStart() throws IOException {
        audited();
        voters.start(1);
        voters.apply(new Command.Barrier());
        return voters.voter(1).applied().image().groupSettings().keySet();
    }
}
