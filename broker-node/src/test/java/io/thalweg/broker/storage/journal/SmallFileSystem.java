package io.thalweg.broker.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;

/** A tmpfs of a fixed size over a test's directory. Skips the test without Linux or the right to mount. */
public final class SmallFileSystem {
    private SmallFileSystem() {}

    public static void mount(Path directory, int mebibytes) throws InterruptedException {
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "thalweg-test", directory.toString()),
                "a small file system needs Linux and the right to mount (root)");
    }

    /** Does nothing if the directory is not mounted. */
    public static void unmount(Path directory) throws InterruptedException {
        if (run("mountpoint", directory.toString())) {
            assertThat(run("umount", directory.toString())).isTrue();
        }
    }

    private static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false;
        }
    }
}
