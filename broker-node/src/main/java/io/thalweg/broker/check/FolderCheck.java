package io.thalweg.broker.check;

import io.thalweg.broker.config.NodeSettings;
import io.thalweg.broker.storage.folder.DataFolder;
import io.thalweg.broker.storage.folder.DataFolderException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Looks at the data folder and its disk, also while a broker uses them. Leaves nothing behind. */
public final class FolderCheck {

    private static final String FOLDER = "data.dir";
    private static final int SYNCS = 5;

    private final Path folder;
    private final List<Finding> findings = new ArrayList<>();
    private boolean inUse;
    private @Nullable Instant written;

    /** @param leastFreeBytes below them a broker takes no writes */
    public FolderCheck(NodeSettings node, long leastFreeBytes) {
        folder = node.dataDirectory().toAbsolutePath();
        Path existing = folder;
        while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        try {
            if (!Files.isDirectory(existing)) {
                findings.add(Finding.problem(FOLDER, existing + " is not a directory", "Correct data.dir."));
                return;
            }
            requireWritable(existing);
            findings.add(existing.equals(folder) ? content(node) : Finding.ok(FOLDER, folder + " will be created"));
            FileStore store = Files.getFileStore(existing);
            findings.add(HostRules.space(store.getUsableSpace(), store.getTotalSpace(), leastFreeBytes));
            findings.add(HostRules.disk(store.type(), medianSync(existing)));
        } catch (AccessDeniedException e) {
            findings.add(Finding.problem(
                    FOLDER,
                    "user " + System.getProperty("user.name") + " has no permission to write " + e.getFile(),
                    "Run the check as the broker's user, and make that user the owner of " + folder
                            + " and its contents."));
        } catch (IOException e) {
            findings.add(Finding.problem(
                    "disk", existing + " cannot be used: " + e.getMessage(), "Check the disk and how it is mounted."));
        }
    }

    public List<Finding> findings() {
        return List.copyOf(findings);
    }

    /** Whether this broker runs on the folder now. */
    public boolean inUse() {
        return inUse;
    }

    /** The time of its newest file; null without any. */
    public @Nullable Instant written() {
        return written;
    }

    private Finding content(NodeSettings node) throws IOException {
        Files.walkFileTree(folder, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new EachFile());
        try {
            boolean used =
                    DataFolder.inspect(folder, node.clusterId(), node.broker().value());
            inUse = DataFolder.isInUse(folder);
            if (DataFolder.needsUpgrade(folder) && !node.upgrade()) {
                return Finding.problem(
                        FOLDER,
                        folder + " has a format below 6",
                        "It needs `thalweg server --upgrade`; see docs/operations/upgrade.md#older-data.");
            }
            String state = used ? " contains the data of this broker" + (inUse ? ", which is running" : "") : " is new";
            String owner = Files.getOwner(folder).getName();
            return "root".equals(System.getProperty("user.name")) && !owner.equals("root")
                    ? Finding.warning(
                            FOLDER,
                            folder + state + "; the owner cannot modify files that root creates there",
                            "Run the check and the broker as " + owner + ".")
                    : Finding.ok(FOLDER, folder + state);
        } catch (DataFolderException e) {
            return Finding.problem(FOLDER, String.valueOf(e.getMessage()), "");
        }
    }

    private static void requireWritable(Path file) throws AccessDeniedException {
        if (!Files.isWritable(file) && Files.exists(file)) {
            throw new AccessDeniedException(file.toString());
        }
    }

    private static Duration medianSync(Path folder) throws IOException {
        long[] nanos = new long[SYNCS];
        Path probe = Files.createTempFile(folder, ".thalweg-check", null);
        try (FileChannel channel =
                FileChannel.open(probe, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            for (int at = 0; at < SYNCS; at++) {
                long begin = System.nanoTime();
                channel.write(ByteBuffer.allocate(4096), 0);
                channel.force(false);
                nanos[at] = System.nanoTime() - begin;
            }
        }
        Arrays.sort(nanos);
        return Duration.ofNanos(nanos[SYNCS / 2]);
    }

    /** Finds what a start under another user left behind, and the newest file. */
    private final class EachFile extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            requireWritable(file);
            Instant modified = attributes.lastModifiedTime().toInstant().truncatedTo(ChronoUnit.SECONDS);
            written = written == null || modified.isAfter(written) ? modified : written;
            return FileVisitResult.CONTINUE;
        }

        /** A running broker deletes files, and a volume has a folder that is root's. */
        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            if (failure instanceof NoSuchFileException || file.endsWith("lost+found")) {
                return FileVisitResult.CONTINUE;
            }
            throw failure;
        }
    }
}
