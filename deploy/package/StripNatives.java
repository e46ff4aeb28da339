import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A build step that copies jars, and keeps only the native libraries for Linux with glibc on the given architectures.
 * All other entries are unchanged.
 *
 * <pre>java StripNatives.java SOURCE TARGET amd64|arm64...</pre>
 */
final class StripNatives {
    /** The values of {@code e_machine} in an ELF header. */
    private static final Map<String, Short> MACHINES = Map.of("amd64", (short) 62, "arm64", (short) 183);

    private static final byte[] ELF_64_LITTLE_ENDIAN = {0x7f, 'E', 'L', 'F', 2, 1};
    private static final int MACHINE_OFFSET = 18;
    private static final Pattern LIBRARY = Pattern.compile(".*\\.(so|a|dll|dylib|jnilib)");

    /** Systems whose libraries have the same ELF header. */
    private static final Pattern OTHER_SYSTEM = Pattern.compile("(?i)musl|android|bsd|sunos");

    private StripNatives() {}

    public static void main(String[] args) throws IOException {
        Path target = Files.createDirectories(Path.of(args[1]));
        Set<Short> machines = Stream.of(args)
                .skip(2)
                .map(name -> Objects.requireNonNull(MACHINES.get(name), "unknown architecture " + name))
                .collect(Collectors.toSet());
        for (Path stale : jarsIn(target)) {
            Files.delete(stale);
        }
        for (Path jar : jarsIn(Path.of(args[0]))) {
            strip(Files.copy(jar, target.resolve(jar.getFileName())), machines);
        }
    }

    private static List<Path> jarsIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
    }

    private static void strip(Path jar, Set<Short> machines) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(jar);
                Stream<Path> entries = Files.walk(zip.getPath("/"))) {
            List<Path> libraries = entries.filter(
                            entry -> LIBRARY.matcher(entry.toString()).matches())
                    .filter(Files::isRegularFile)
                    .toList();
            for (Path library : libraries) {
                if (!runsOn(library, machines)) {
                    Files.delete(library);
                }
            }
        }
    }

    private static boolean runsOn(Path library, Set<Short> machines) throws IOException {
        byte[] start = new byte[MACHINE_OFFSET + Short.BYTES];
        try (InputStream in = Files.newInputStream(library)) {
            in.readNBytes(start, 0, start.length);
        }
        ByteBuffer header = ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN);
        return header.slice(0, ELF_64_LITTLE_ENDIAN.length).equals(ByteBuffer.wrap(ELF_64_LITTLE_ENDIAN))
                && machines.contains(header.getShort(MACHINE_OFFSET))
                && !OTHER_SYSTEM.matcher(library.toString()).find();
    }
}
