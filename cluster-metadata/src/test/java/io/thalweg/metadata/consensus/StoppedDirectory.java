package io.thalweg.metadata.consensus;

import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Damages the Raft directory of a stopped voter. The compatibility checks do that with the real release 0.4.0. */
public record StoppedDirectory(Path group) {

    /** Newest first. */
    List<Path> snapshots() throws IOException {
        return SnapshotFolder.allFiles(group.resolve("sm")).stream()
                .filter(file -> !SnapshotFolder.isSetAside(file))
                .toList();
    }

    /** As 0.4.0 does with the snapshots that have results of calls. */
    void setSnapshotsAside() throws IOException {
        for (Path file : snapshots()) {
            if (!SnapshotFolder.verified(file).image().callResults().all().isEmpty()) {
                Files.move(file, file.resolveSibling(file.getFileName() + ".corrupt"));
            }
        }
    }

    /** Replaces the snapshot by that of 0.4.0, which skips every {@code Once}. Needs the whole log. */
    void skipAdminChanges(Path snapshot) throws IOException {
        SnapshotFolder.Loaded right = SnapshotFolder.verified(snapshot);
        ClusterImage image = ClusterImage.empty(right.image().clusterId());
        for (RaftLogFiles.Segment segment : RaftLogFiles.segments(group.resolve("current"))) {
            var scan = new RaftSegmentScan(Files.readAllBytes(segment.file()), segment.first());
            for (LogEntryProto entry : scan.entries()) {
                if (entry.hasStateMachineLogEntry()
                        && entry.getIndex() <= right.position().getIndex()) {
                    Command command = CommandCodec.decode(
                            entry.getStateMachineLogEntry().getLogData().toByteArray());
                    Command known = command instanceof Command.Once ? new Command.Barrier() : command;
                    image = CommandApply.apply(image, known, entry.getIndex()).image();
                }
            }
        }
        write(right, image);
    }

    /** Gives the newest snapshot the effect of a command that no log has, without changing its index. */
    public void addToSnapshot(Command command) throws IOException {
        SnapshotFolder.Loaded newest = newest();
        long index = newest.image().index();
        var earlier = ImageCodec.toProto(newest.image()).toBuilder().setIndex(index - 1);
        write(
                newest,
                CommandApply.apply(ImageCodec.decode(earlier.build()), command, index)
                        .image());
    }

    /** Deletes the closed segments up to the entry, as a purge does. */
    void purgeLog(long index) throws IOException {
        for (RaftLogFiles.Segment segment : RaftLogFiles.segments(group.resolve("current"))) {
            if (!segment.open() && segment.last() <= index) {
                Files.delete(segment.file());
            }
        }
    }

    private SnapshotFolder.Loaded newest() throws IOException {
        return Objects.requireNonNull(SnapshotFolder.newest(group.resolve("sm")));
    }

    private void write(SnapshotFolder.Loaded replaced, ClusterImage image) throws IOException {
        SnapshotFolder folder = new SnapshotFolder();
        folder.init(group.resolve("sm"));
        folder.write(replaced.position(), image);
    }
}
