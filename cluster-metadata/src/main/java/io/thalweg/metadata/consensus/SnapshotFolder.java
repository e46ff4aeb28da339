package io.thalweg.metadata.consensus;

import io.thalweg.codec.file.DurableFiles;
import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.codec.ImageOutline;
import io.thalweg.metadata.codec.MalformedImageException;
import io.thalweg.metadata.image.ClusterImage;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder of snapshot files, one image each. Nothing else may live in it: an installed snapshot replaces it whole.
 *
 * <p>Written by the thread that applies; {@link #getLatestSnapshot} is called by any thread and answers from memory.
 * What it names has been written or verified by this process.
 */
final class SnapshotFolder implements StateMachineStorage {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFolder.class);

    /** Ends the name of a snapshot that this or another release could not verify. */
    private static final String SET_ASIDE = ".corrupt";

    private @Nullable Path directory;
    private volatile @Nullable SingleFileSnapshotInfo latest;

    /** A verified snapshot. */
    record Loaded(TermIndex position, ClusterImage image) {}

    @Override
    public void init(RaftStorage storage) throws IOException {
        init(storage.getStorageDir().getStateMachineDir().toPath());
    }

    void init(Path folder) throws IOException {
        Files.createDirectories(folder);
        directory = folder;
    }

    /**
     * Loads the newest snapshot that verifies, and makes it the latest. A damaged one is set aside.
     *
     * @return null if there is none
     */
    @Nullable
    Loaded load() throws IOException {
        latest = null;
        for (Path file : files()) {
            try {
                Loaded loaded = verified(file);
                DurableFiles.force(file);
                syncDirectory();
                MD5Hash md5 = MD5FileUtil.computeMd5ForFile(file.toFile());
                MD5FileUtil.saveMD5File(file.toFile(), md5);
                latest = new SingleFileSnapshotInfo(new FileInfo(file, md5), loaded.position());
                return loaded;
            } catch (SnapshotFile.CorruptSnapshot e) {
                LOG.error("Moving a damaged metadata snapshot aside", e);
                Files.move(
                        file, file.resolveSibling(file.getFileName() + SET_ASIDE), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return null;
    }

    /** Last entry that the newest snapshot covers that verifies; empty if there is none. Changes nothing. */
    static OptionalLong newestIndex(Path directory) throws IOException {
        Loaded newest = newest(directory);
        return newest == null
                ? OptionalLong.empty()
                : OptionalLong.of(newest.position().getIndex());
    }

    /** The newest snapshot that verifies, or null. Changes nothing. */
    static @Nullable Loaded newest(Path directory) throws IOException {
        for (Path file : files(directory)) {
            try {
                return verified(file);
            } catch (SnapshotFile.CorruptSnapshot e) {
                LOG.warn("{} is damaged and is ignored", file);
            }
        }
        return null;
    }

    /** Writes a snapshot; when this returns it is durable and the latest. */
    void write(TermIndex position, ClusterImage image) throws IOException {
        Path file = folder().resolve(
                        SimpleStateMachineStorage.getSnapshotFileName(position.getTerm(), position.getIndex()));
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        SnapshotFile.write(
                temporary, position.getTerm(), position.getIndex(), ImageCodec.pieces(image), image.digest());
        MD5Hash md5 = MD5FileUtil.computeMd5ForFile(temporary.toFile());
        MD5FileUtil.saveMD5File(file.toFile(), md5);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncDirectory();
        latest = new SingleFileSnapshotInfo(new FileInfo(file, md5), position);
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latest;
    }

    @Override
    public void format() {
        // The folder is made by init.
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        List<Path> files = files();
        for (Path old : files.subList(Math.min(policy.getNumSnapshotsRetained(), files.size()), files.size())) {
            delete(old);
        }
    }

    /** Deletes a snapshot with its checksum file. */
    static void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
        Files.deleteIfExists(file.resolveSibling(file.getFileName() + MD5FileUtil.MD5_SUFFIX));
    }

    /**
     * Reads a snapshot, also one that was set aside.
     *
     * @throws ConsensusRefusal if it has an unsupported feature level, which is no damage
     */
    static Loaded verified(Path file) throws IOException {
        SnapshotFile content = SnapshotFile.read(file);
        TermIndex position = TermIndex.valueOf(content.term(), content.index());
        if (!position.equals(position(file))) {
            throw new SnapshotFile.CorruptSnapshot(file + " holds the snapshot " + position);
        }
        ClusterImage image = decoded(file, content.image());
        if (image.digest() != content.digest()) {
            throw new SnapshotFile.CorruptSnapshot(file + " decodes to an image with another digest");
        }
        return new Loaded(position, image);
    }

    private static ClusterImage decoded(Path file, byte[] image) throws SnapshotFile.CorruptSnapshot {
        try {
            ConsensusRefusal.requireSupported(ImageOutline.of(image).featureLevel());
            return ImageCodec.decode(image);
        } catch (MalformedImageException e) {
            throw new SnapshotFile.CorruptSnapshot(file + " holds no image", e);
        }
    }

    private List<Path> files() throws IOException {
        return files(folder());
    }

    /** Newest first. */
    private static List<Path> files(Path directory) throws IOException {
        return allFiles(directory).stream().filter(file -> !isSetAside(file)).toList();
    }

    /** Newest first, including the snapshots that were set aside. */
    static List<Path> allFiles(Path directory) throws IOException {
        try (Stream<Path> found = Files.list(directory)) {
            return found.filter(path -> SimpleStateMachineStorage.SNAPSHOT_REGEX
                            .matcher(originalName(path))
                            .matches())
                    .sorted(Comparator.comparingLong(SnapshotFolder::index)
                            .reversed()
                            .thenComparing(SnapshotFolder::isSetAside))
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    static boolean isSetAside(Path file) {
        return file.toString().endsWith(SET_ASIDE);
    }

    static long index(Path file) {
        return position(file).getIndex();
    }

    private static TermIndex position(Path file) {
        return SimpleStateMachineStorage.getTermIndexFromSnapshotFile(new File(originalName(file)));
    }

    private static String originalName(Path file) {
        String name = file.getFileName().toString();
        return isSetAside(file) ? name.substring(0, name.length() - SET_ASIDE.length()) : name;
    }

    /** An install renames the folder itself, so its name must be durable too. */
    private void syncDirectory() throws IOException {
        Path folder = folder();
        DurableFiles.force(folder);
        Path parent = folder.getParent();
        if (parent != null) {
            DurableFiles.force(parent);
        }
    }

    private Path folder() {
        Path folder = directory;
        if (folder == null) {
            throw new IllegalStateException("the snapshot directory is used before init");
        }
        return folder;
    }
}
