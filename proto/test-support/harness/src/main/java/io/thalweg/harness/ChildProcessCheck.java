package io.thalweg.harness;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a top-level test class that leaves a child process running. Processes that existed before the class are not
 * counted, so a leak fails only the class that caused it. Checks nothing on systems without {@code /proc}. JUnit loads
 * this extension as a service for every test.
 */
public final class ChildProcessCheck implements BeforeAllCallback {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(ChildProcessCheck.class);

    /**
     * Exempts the processes of a fixture that is shared across classes. Each class that uses the fixture must call
     * this method; a later call replaces an earlier one.
     *
     * @param context of the class, or of any test in it
     * @param shared tells, at the end of the class, whether a process id belongs to the fixture
     */
    public static void exempt(ExtensionContext context, LongPredicate shared) {
        Baseline baseline = baseline(context);
        if (baseline != null) {
            baseline.exempt(shared);
        }
    }

    /** JUnit closes the store after all callbacks, and in reverse order, so the fixtures of the class close first. */
    @Override
    public void beforeAll(ExtensionContext context) {
        if (baseline(context) == null && Files.isDirectory(Path.of("/proc/self"))) {
            context.getStore(NAMESPACE).put(Baseline.class, new Baseline(context.getDisplayName(), Leftovers.TIMEOUT));
        }
    }

    /** A nested class or a test finds the baseline of its top-level class. */
    static @Nullable Baseline baseline(ExtensionContext context) {
        return context.getStore(NAMESPACE).get(Baseline.class, Baseline.class);
    }

    /** The child processes at the start of a class. Closing it checks that no other remains. */
    static final class Baseline implements AutoCloseable {
        private final String owner;
        private final Duration timeout;
        private final Set<ProcessHandle> earlier =
                ProcessHandle.current().children().collect(Collectors.toSet());
        private volatile LongPredicate shared = pid -> false;

        Baseline(String owner, Duration timeout) {
            this.owner = owner;
            this.timeout = timeout;
        }

        void exempt(LongPredicate shared) {
            this.shared = shared;
        }

        @Override
        public void close() {
            List<String> running = Leftovers.await(timeout, this::newChildren);
            if (!running.isEmpty()) {
                throw new AssertionError(owner + " left processes running: " + running);
            }
        }

        private List<String> newChildren() {
            return ProcessHandle.current()
                    .children()
                    .filter(child -> !earlier.contains(child) && !shared.test(child.pid()))
                    .map(child -> child.pid() + " " + child.info().commandLine().orElse("(unknown command)"))
                    .toList();
        }
    }
}
