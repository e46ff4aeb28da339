package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that follow the manual of the latest release still link and compile. It is compiled from git. */
final class ReleasedApiTest {
    private static final Path RELEASES = Path.of("../../deploy/compatibility/releases.txt");

    /** Public names of the release that its manual does not show, and that have changed or are gone. */
    private static final Path UNDOCUMENTED = Path.of("src/test/resources/released-undocumented.txt");

    @Test
    @Tag("lint")
    void shouldHaveAllThatReleasedProgramsMayUse(@TempDir Path folder) throws Exception {
        String[] latest = Files.readAllLines(RELEASES).getLast().split(" ");
        String version = latest[0];
        String commit = latest[1];
        // In CI, a missing commit fails below instead of skipping the test.
        assumeTrue(
                "true".equals(System.getenv("CI")) || git("cat-file", "-e", commit),
                "needs git and the whole history: git fetch --unshallow");
        Options options = Options.newDefault();
        options.setOutputOnlyModifications(true);
        options.addExcludeFromArgument(Optional.of("io.thalweg.client.internal"), false);
        options.addExcludeFromArgument(Optional.of(String.join(";", Files.readAllLines(UNDOCUMENTED))), false);
        options.setIgnoreMissingClasses(true);

        List<JApiClass> classes = new JarArchiveComparator(JarArchiveComparatorOptions.of(options))
                .compare(
                        jar(compileReleased(commit, folder), folder.resolve("released.jar"), version),
                        jar(Path.of("target/classes"), folder.resolve("present.jar"), "present"));

        assertThat(classes).filteredOn(type -> type.getOldClass().isPresent()).hasSizeGreaterThan(50);
        // Leaves only what is public or protected in either version.
        new OutputFilter(options).filter(classes);
        List<JApiClass> broken = classes.stream()
                .filter(type -> !type.isBinaryCompatible() || !type.isSourceCompatible())
                .toList();
        assertThat(broken)
                .withFailMessage(() -> new StdoutOutputGenerator(options, new ArrayList<>(broken)).generate())
                .isEmpty();
    }

    /** Only the public packages are compiled; of the internal ones javac reads the signatures. */
    private static Path compileReleased(String commit, Path folder) throws IOException, InterruptedException {
        Path zip = archive(commit, "client-sdk/client", folder);
        Path classes = folder.resolve("classes");
        String sourcePath = zip + File.pathSeparator + archive(commit, "proto/transport", folder);
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8"));
        arguments.addAll(List.of("-implicit:none", "-Xprefer:source", "-sourcepath", sourcePath));
        arguments.addAll(List.of("-cp", System.getProperty("java.class.path"), "-d", classes.toString()));
        try (FileSystem sources = FileSystems.newFileSystem(zip);
                Stream<Path> files = Files.walk(sources.getPath("io"))) {
            for (Path file : files.filter(each -> !each.startsWith("io/thalweg/client/internal"))
                    .toList()) {
                Path copy = Files.copy(file, folder.resolve(file.toString()));
                if (Files.isRegularFile(copy)) {
                    arguments.add(copy.toString());
                }
            }
        }
        run("javac", arguments.toArray(String[]::new));
        return classes;
    }

    private static Path archive(String commit, String module, Path folder) throws InterruptedException {
        Path zip = folder.resolve(module.replace('/', '-') + ".zip");
        assertThat(git("archive", "--output=" + zip, commit + ":" + module + "/src/main/java"))
                .as("git has %s at %s; a shallow clone needs git fetch --unshallow", module, commit)
                .isTrue();
        return zip;
    }

    private static JApiCmpArchive jar(Path classes, Path jar, String version) {
        run("jar", "--create", "--no-compress", "--file=" + jar, "-C", classes.toString(), "io");
        return new JApiCmpArchive(jar.toFile(), version);
    }

    private static void run(String tool, String... arguments) {
        var output = new StringWriter();
        var printer = new PrintWriter(output, true);
        int status = ToolProvider.findFirst(tool).orElseThrow().run(printer, printer, arguments);
        assertThat(status).as("%s says: %s", tool, output).isZero();
    }

    private static boolean git(String... arguments) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("git", "-C", "../.."));
        command.addAll(List.of(arguments));
        try {
            return new ProcessBuilder(command).start().waitFor() == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }
}
