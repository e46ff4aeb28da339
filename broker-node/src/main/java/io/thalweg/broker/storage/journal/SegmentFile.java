package io.thalweg.broker.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Name and header of the files of a journal.
 *
 * @param first sequence of the first frame, which is the file's name
 */
record SegmentFile(Path path, long first) {
    static final int HEADER_BYTES = 44;
    static final String ENDING = ".journal";

    /** Every version begins with these: magic, version, first sequence, and their checksum. */
    static final int LEAST_HEADER_BYTES = 24;

    private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}\\" + ENDING);
    private static final long MAGIC = 0x5468616c77656731L;
    private static final int FIRST_AT = 12;
    private static final int LEAST_CRC_AT = 20;
    private static final int BEGUN_AT = 24;
    private static final int POSITION_AT = 32;
    private static final int CRC_AT = 40;

    private static final int VERSION = 2;

    /** Of files that no table can be made of. */
    private static final int VERSION_WITHOUT_TABLES = 1;

    static SegmentFile of(Path folder, long first) {
        return new SegmentFile(folder.resolve(String.format(Locale.ROOT, "%016x%s", first, ENDING)), first);
    }

    /** All of a folder, in the order of their sequences; none if there is no such folder. */
    static List<SegmentFile> in(Path folder) throws IOException {
        List<SegmentFile> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*" + ENDING)) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                if (NAME.matcher(name).matches()) {
                    found.add(new SegmentFile(file, Long.parseUnsignedLong(name, 0, 16, 16)));
                }
            }
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        found.sort(Comparator.comparingLong(SegmentFile::first));
        return found;
    }

    /**
     * What a file says of itself.
     *
     * @param bytes of the header; the first frame follows
     * @param begun sequence of the first frame of the whole journal
     * @param position of the first batch in this file, or else in the files behind it
     */
    record Header(int bytes, long begun, long position) {
        boolean isOfATable() {
            return bytes == HEADER_BYTES;
        }
    }

    ByteBuffer header(long begun, long position) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        header.putLong(MAGIC).putInt(VERSION).putLong(first);
        header.putInt(crc(header, 0, LEAST_CRC_AT)).putLong(begun).putLong(position);
        return header.putInt(crc(header, 0, CRC_AT)).flip();
    }

    /**
     * The intact header at a place of a buffer, which has more bytes unless the file ends; null if there is none.
     *
     * @throws IOException if it is one of a format that this build does not know
     */
    @Nullable
    Header readHeader(ByteBuffer bytes, int at) throws IOException {
        if (bytes.limit() - at < LEAST_HEADER_BYTES
                || bytes.getLong(at) != MAGIC
                || bytes.getLong(at + FIRST_AT) != first
                || bytes.getInt(at + LEAST_CRC_AT) != crc(bytes, at, at + LEAST_CRC_AT)) {
            return null;
        }
        int version = bytes.getInt(at + Long.BYTES);
        if (version == VERSION_WITHOUT_TABLES) {
            return new Header(LEAST_HEADER_BYTES, 0, 0);
        }
        if (version != VERSION) {
            throw new IOException(path + " has format " + version + ", but this version supports " + VERSION);
        }
        return bytes.limit() - at < HEADER_BYTES || bytes.getInt(at + CRC_AT) != crc(bytes, at, at + CRC_AT)
                ? null
                : new Header(HEADER_BYTES, bytes.getLong(at + BEGUN_AT), bytes.getLong(at + POSITION_AT));
    }

    private static int crc(ByteBuffer bytes, int from, int to) {
        return FrameHeader.crc(bytes, new CRC32C(), from, to);
    }

    void force() throws IOException {
        force(path);
    }

    /** Makes names in a folder durable, and that others are gone. */
    static void syncDirectory(Path folder) throws IOException {
        force(folder);
    }

    private static void force(Path fileOrFolder) throws IOException {
        try (FileChannel channel = FileChannel.open(fileOrFolder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public String toString() {
        return String.valueOf(path.getFileName());
    }
}
