package io.thalweg.metadata.consensus;

import io.thalweg.metadata.codec.ImageOutline;
import io.thalweg.metadata.codec.MalformedImageException;
import io.thalweg.metadata.consensus.SnapshotFolder.Loaded;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Undoes what a start of release 0.4.0 does to a Raft directory at feature level 5. Part of the upgrade step.
 *
 * <p>That release starts its voter before the cluster rejects it. It sets intact snapshots aside as damaged, skips the
 * commands that it cannot decode, and writes a snapshot of the resulting image when it stops. The log stays intact, so
 * a replay yields the right image.
 *
 * <p>0.4.0 drops the stored results of admin calls. A level 5 snapshot without them is therefore <em>suspect</em>, and
 * any other snapshot is <em>trusted</em>. If the newest snapshot is trusted, the audit reads nothing else.
 */
final class SnapshotAudit {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotAudit.class);

    private final UUID clusterId;
    private final int self;
    private final Path snapshots;
    private final Path log;

    /**
     * @param right what the newest snapshot should contain
     * @param wrong the snapshots that lack committed changes, oldest first
     */
    record Finding(Loaded right, List<Path> wrong) {}

    /** @param self the id of the broker that owns the directory */
    SnapshotAudit(UUID clusterId, int self, Path groupDirectory) {
        this.clusterId = clusterId;
        this.self = self;
        this.snapshots = groupDirectory.resolve("sm");
        this.log = groupDirectory.resolve("current");
    }

    /** Replaces the newest snapshot last, so that the next start completes an interrupted repair. */
    void repair() throws IOException {
        Finding finding = examine();
        if (finding == null) {
            return;
        }
        Loaded right = finding.right();
        for (Path file : finding.wrong()) {
            if (SnapshotFolder.index(file) < right.position().getIndex()) {
                SnapshotFolder.delete(file);
            }
        }
        SnapshotFolder folder = new SnapshotFolder();
        folder.init(snapshots);
        folder.write(right.position(), right.image());
        LOG.warn(
                "Restored the metadata snapshot at entry {}: a version that does not support feature level {} was"
                        + " started on this directory",
                right.position().getIndex(),
                right.image().counters().featureLevel());
    }

    /** Returns null if there is nothing to repair. Changes nothing. */
    @Nullable
    Finding examine() throws IOException {
        NavigableMap<Long, Path> suspects = new TreeMap<>();
        Path trusted = null;
        for (Path file : SnapshotFolder.allFiles(snapshots)) {
            ImageOutline outline = outline(file);
            if (outline == null) {
                continue;
            }
            if (outline.featureLevel() < FeatureLevel.CALL_RESULTS
                    || outline.hasCallResults()
                    || SnapshotFolder.isSetAside(file)) {
                trusted = file;
                break;
            }
            suspects.put(SnapshotFolder.index(file), file);
        }
        Loaded base = trusted == null || (suspects.isEmpty() && !SnapshotFolder.isSetAside(trusted))
                ? null
                : verified(trusted);
        if (base != null && suspects.higherKey(base.position().getIndex()) == null) {
            return new Finding(base, List.of());
        }
        return suspects.isEmpty() ? null : replay(base, suspects);
    }

    /** Begins at the trusted snapshot, else at the first entry, else at the oldest suspect that the log reaches. */
    private @Nullable Finding replay(@Nullable Loaded trusted, NavigableMap<Long, Path> suspects) throws IOException {
        long before = RaftLogFiles.firstIndex(log).orElse(Long.MAX_VALUE) - 1;
        Loaded base = trusted != null && trusted.position().getIndex() >= before ? trusted : null;
        if (base == null && before >= 0) {
            var oldest = suspects.ceilingEntry(before);
            base = oldest == null ? null : verified(oldest.getValue());
            if (base == null) {
                return null;
            }
        }
        long next = base == null ? 0 : base.position().getIndex() + 1;
        AuditedImage audited = new AuditedImage(self, base == null ? ClusterImage.empty(clusterId) : base.image());
        List<Path> wrong = new ArrayList<>();
        Loaded right = null;
        for (RaftLogFiles.Segment segment : RaftLogFiles.segments(log)) {
            for (LogEntryProto entry : entriesFrom(next, segment)) {
                if (entry.getIndex() != next++) {
                    return null;
                }
                audited.apply(entry);
                Path file = suspects.get(entry.getIndex());
                Loaded stored = file == null ? null : verified(file);
                if (file != null && stored != null && audited.contradicts(stored.image())) {
                    wrong.add(file);
                    right = new Loaded(stored.position(), audited.image());
                }
            }
        }
        return right == null || !audited.isNewestSnapshotWrong() ? null : new Finding(right, wrong);
    }

    private static List<LogEntryProto> entriesFrom(long first, RaftLogFiles.Segment segment) throws IOException {
        if (!segment.open() && segment.last() < first) {
            return List.of();
        }
        return new RaftSegmentScan(Files.readAllBytes(segment.file()), segment.first())
                .entries().stream().filter(entry -> entry.getIndex() >= first).toList();
    }

    /** Null for a damaged file, which {@link SnapshotFolder#load} reports. */
    private static @Nullable ImageOutline outline(Path file) throws IOException {
        try {
            return ImageOutline.of(SnapshotFile.read(file).image());
        } catch (SnapshotFile.CorruptSnapshot | MalformedImageException e) {
            return null;
        }
    }

    private static @Nullable Loaded verified(Path file) throws IOException {
        try {
            return SnapshotFolder.verified(file);
        } catch (SnapshotFile.CorruptSnapshot e) {
            return null;
        }
    }
}
