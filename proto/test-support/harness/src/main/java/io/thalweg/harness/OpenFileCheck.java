package io.thalweg.harness;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;

/**
 * Deletes a {@code @TempDir} only after this JVM has closed every file below it, and fails the test if a file stays
 * open. A store or broker that outlives its test would otherwise break the deletion only now and then. Checks nothing
 * on systems without {@code /proc}. {@code junit-platform.properties} makes this the default for every test.
 */
public final class OpenFileCheck implements TempDirDeletionStrategy {
    private final Path descriptors;
    private final Duration timeout;

    /** For JUnit. */
    public OpenFileCheck() {
        this(Path.of("/proc/self/fd"), Leftovers.TIMEOUT);
    }

    OpenFileCheck(Path descriptors, Duration timeout) {
        this.descriptors = descriptors;
        this.timeout = timeout;
    }

    @Override
    public DeletionResult delete(Path directory, AnnotatedElementContext element, ExtensionContext context)
            throws IOException {
        List<String> open = awaitClosed(directory.toRealPath());
        DeletionResult result = TempDirDeletionStrategy.Standard.INSTANCE.delete(directory, element, context);
        if (!open.isEmpty()) {
            throw new AssertionError(context.getDisplayName() + " left files open in " + directory + ": " + open);
        }
        return result;
    }

    private List<String> awaitClosed(Path directory) {
        if (openFiles(directory).isEmpty()) {
            return List.of();
        }
        // The collector closes unreachable streams. The result must not depend on whether it happens to run.
        System.gc();
        return Leftovers.await(timeout, () -> openFiles(directory));
    }

    private List<String> openFiles(Path directory) {
        File[] links = descriptors.toFile().listFiles();
        if (links == null) {
            return List.of();
        }
        return Arrays.stream(links)
                .flatMap(link -> target(link.toPath()))
                .filter(file -> file.startsWith(directory))
                .map(file -> file.equals(directory)
                        ? "."
                        : directory.relativize(file).toString())
                .distinct()
                .sorted()
                .toList();
    }

    private static Stream<Path> target(Path link) {
        try {
            return Stream.of(Files.readSymbolicLink(link));
        } catch (IOException closedSinceListing) {
            return Stream.empty();
        }
    }
}
