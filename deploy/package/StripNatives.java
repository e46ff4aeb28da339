import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A build step that copies jars, and keeps only the native libraries for the given platforms. All other entries are
 * unchanged.
 *
 * <pre>java StripNatives.java SOURCE TARGET {glibc|musl|macos}-{amd64|arm64}...</pre>
 */
final class StripNatives {
    /** A little-endian ELF file of 64 bits, up to the field {@code e_machine}. */
    private static final String ELF = "7f454c460201.{24}";

    /** A little-endian Mach-O file of 64 bits, up to the field {@code cputype}. */
    private static final String MACH_O = "cffaedfe";

    private static final int HEADER_BYTES = 20;

    /** All of these systems have the same ELF header as Linux with glibc, so only the path tells them apart. */
    private static final String GLIBC_PATH = "(?i)(?!.*(musl|android|bsd|sunos)).*";

    private static final Map<String, Platform> PLATFORMS = Map.of(
            "glibc-amd64", new Platform(ELF + "3e00", GLIBC_PATH),
            "glibc-arm64", new Platform(ELF + "b700", GLIBC_PATH),
            "musl-amd64", new Platform(ELF + "3e00", ".*musl.*"),
            "musl-arm64", new Platform(ELF + "b700", ".*musl.*"),
            "macos-amd64", new Platform(MACH_O + "07000001.*", ".*"),
            "macos-arm64", new Platform(MACH_O + "0c000001.*", ".*"));

    private static final Pattern LIBRARY = Pattern.compile(".*\\.(so|a|dll|dylib|jnilib)");

    /** Regular expressions for a library's header, in hexadecimal, and for its path in the jar. */
    private record Platform(String header, String path) {}

    private StripNatives() {}

    public static void main(String[] args) throws IOException {
        Path target = Files.createDirectories(Path.of(args[1]));
        List<Platform> platforms = Stream.of(args)
                .skip(2)
                .map(name -> Objects.requireNonNull(PLATFORMS.get(name), "unknown platform " + name))
                .toList();
        for (Path stale : jarsIn(target)) {
            Files.delete(stale);
        }
        for (Path jar : jarsIn(Path.of(args[0]))) {
            strip(Files.copy(jar, target.resolve(jar.getFileName())), platforms);
        }
    }

    private static List<Path> jarsIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
    }

    private static void strip(Path jar, List<Platform> platforms) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(jar);
                Stream<Path> entries = Files.walk(zip.getPath("/"))) {
            List<Path> libraries = entries.filter(
                            entry -> LIBRARY.matcher(entry.toString()).matches())
                    .filter(Files::isRegularFile)
                    .toList();
            for (Path library : libraries) {
                if (!runsOn(library, platforms)) {
                    Files.delete(library);
                }
            }
        }
    }

    private static boolean runsOn(Path library, List<Platform> platforms) throws IOException {
        try (InputStream in = Files.newInputStream(library)) {
            String header = HexFormat.of().formatHex(in.readNBytes(HEADER_BYTES));
            String path = library.toString();
            return platforms.stream().anyMatch(each -> header.matches(each.header()) && path.matches(each.path()));
        }
    }
}
