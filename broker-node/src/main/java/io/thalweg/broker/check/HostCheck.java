package io.thalweg.broker.check;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import io.thalweg.broker.config.ListenersSettings;
import io.thalweg.broker.net.OpenFiles;
import io.thalweg.broker.storage.rocksdb.StorageSettings;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Looks at the limits of this process, the clock and the temporary folder. */
public final class HostCheck {

    private static final long ANSWER_SECONDS = 5;
    private static final long NATIVE_CODE_BYTES = 32L << 20;

    private HostCheck() {}

    /** The heap of this JVM against the memory of the machine, or of the container. */
    public static Finding memory() {
        long heap = Runtime.getRuntime().maxMemory();
        long total =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        long direct = options == null
                ? 0
                : Long.parseLong(options.getVMOption("MaxDirectMemorySize").getValue());
        return HostRules.memory(
                heap,
                (direct == 0 ? heap : direct)
                        + StorageSettings.ofProcess(1, heap).memoryBytes(),
                total);
    }

    public static Finding openFiles(ListenersSettings listeners) {
        return HostRules.openFiles(OpenFiles.ofProcess(), listeners.mostConnections());
    }

    /** @param written when the data folder was last written; null for a new one */
    public static Finding clock(@Nullable Instant written) {
        return HostRules.clock(Instant.now(), written, isSynchronised());
    }

    /** RocksDB and the codecs unpack native code there. */
    public static Finding temporaryFolder(Path folder) {
        String remedy = "Specify another directory with -Djava.io.tmpdir=DIR in THALWEG_JAVA_OPTS.";
        try {
            Path probe = Files.createTempFile(folder, "thalweg-check", null);
            boolean runs = probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            Files.delete(probe);
            if (!runs) {
                return Finding.problem("tmpdir", folder + " is mounted noexec: native code cannot be loaded", remedy);
            }
            return folder.toFile().getUsableSpace() < NATIVE_CODE_BYTES
                    ? Finding.problem("tmpdir", folder + " has too little free space for native libraries", remedy)
                    : Finding.ok("tmpdir", folder.toString());
        } catch (IOException e) {
            return Finding.problem("tmpdir", folder + " cannot be written: " + e, remedy);
        }
    }

    /** The kernel knows, whichever service sets the clock; Java can ask it only through systemd. */
    private static @Nullable Boolean isSynchronised() {
        if (!Files.isDirectory(Path.of("/run/systemd/system"))) {
            return null;
        }
        try {
            Process process = new ProcessBuilder("timedatectl", "show", "--property=NTPSynchronized", "--value")
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!process.waitFor(ANSWER_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                process.destroyForcibly();
                return null;
            }
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .strip()
                    .equals("yes");
        } catch (IOException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
