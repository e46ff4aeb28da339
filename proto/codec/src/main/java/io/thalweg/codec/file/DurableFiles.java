package io.thalweg.codec.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;

/** Small files that are replaced as a whole and survive a power failure: old content or new, never half. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Creates or replaces the file. */
    public static void replace(Path file, String content) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        try (FileChannel channel = FileChannel.open(
                fresh, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncParent(file);
    }

    /** Creates the folder and those above it that are missing; when this returns, their names are durable. */
    public static void createFolders(Path folder) throws IOException {
        Path absolute = folder.toAbsolutePath();
        Path above = absolute.getParent();
        if (Files.isDirectory(absolute) || above == null) {
            return;
        }
        createFolders(above);
        Files.createDirectories(absolute);
        syncParent(absolute);
    }

    /** As {@link #createFolders}, for its owner only. A folder that exists keeps its permissions. */
    public static void createPrivateFolder(Path folder) throws IOException {
        Path absolute = folder.toAbsolutePath();
        Path above = absolute.getParent();
        boolean posix = absolute.getFileSystem().supportedFileAttributeViews().contains("posix");
        if (!posix || above == null || Files.isDirectory(absolute)) {
            createFolders(absolute);
            return;
        }
        createFolders(above);
        Files.createDirectories(
                absolute, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        syncParent(absolute);
    }

    /**
     * Takes all permissions on an existing directory from everyone but its owner.
     *
     * @return false if users outside its group keep access, as when another user owns it
     */
    public static boolean makePrivate(Path folder) throws IOException {
        var view = Files.getFileAttributeView(folder, PosixFileAttributeView.class);
        if (view == null || !Files.isDirectory(folder)) {
            return true;
        }
        try {
            view.setPermissions(PosixFilePermissions.fromString("rwx------"));
            return true;
        } catch (FileSystemException e) {
            return !view.readAttributes().permissions().contains(PosixFilePermission.OTHERS_EXECUTE);
        }
    }

    public static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            syncParent(file);
        }
    }

    /** The content, or nothing if there is no such file or it cannot be read. */
    public static String readOrEmpty(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return "";
        }
    }

    /** Makes the name of a file or directory durable. */
    public static void syncParent(Path file) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null) {
            force(folder);
        }
    }

    /** Makes the content of a file durable; for a directory, the names in it. */
    public static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
