package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Measures how much the data directories of new brokers have grown, some time after a fixed volume was written. */
record StoredRun(Driver driver, Workload workload, ProcessSet processes) {
    private static final int SECTOR_BYTES = 512;
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int MAX_SCANS = 5;

    Map<Metric, Double> run() throws InterruptedException {
        long before = storedBytes();
        long copies = Backlog.write(driver, workload) * workload.topic().replicas();
        TimeUnit.SECONDS.sleep(workload.span().seconds());
        processes.awaitIdle(Duration.ofSeconds(workload.span().seconds()));
        return new EnumMap<>(Map.of(Metric.STORED_BYTES, (double) (storedBytes() - before) / copies));
    }

    private long storedBytes() {
        return processes.brokers().stream()
                .mapToLong(broker -> usedBytes(processes.dataDirectory(broker)))
                .sum();
    }

    /** Counts hard links once, and omits sectors of zeros, because both systems preallocate files of a fixed size. */
    static long usedBytes(Path directory) {
        for (int scan = 1; ; scan++) {
            try {
                return scan(directory);
            } catch (IOException | UncheckedIOException e) {
                // The broker may have deleted a file during the scan.
                if (scan == MAX_SCANS) {
                    throw new IllegalStateException("cannot measure " + directory, e);
                }
            }
        }
    }

    private static long scan(Path directory) throws IOException {
        Set<Object> inodes = new HashSet<>();
        long bytes = 0;
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                bytes += inodes.add(Files.getAttribute(file, "unix:ino")) ? nonzeroBytes(file) : 0;
            }
        }
        return bytes;
    }

    private static long nonzeroBytes(Path file) throws IOException {
        byte[] zeros = new byte[SECTOR_BYTES];
        byte[] sector = new byte[SECTOR_BYTES];
        long bytes = 0;
        try (InputStream input = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES)) {
            int length;
            do {
                length = input.readNBytes(sector, 0, SECTOR_BYTES);
                bytes += Arrays.equals(sector, 0, length, zeros, 0, length) ? 0 : length;
            } while (length > 0);
        }
        return bytes;
    }
}
