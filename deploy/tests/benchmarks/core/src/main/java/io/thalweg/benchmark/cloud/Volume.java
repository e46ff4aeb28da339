package io.thalweg.benchmark.cloud;

import io.thalweg.benchmark.load.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** One volume of {@code deploy/benchmark/volume.sh}, which describes the files of its directory. */
record Volume(Path directory) {
    private static final int SECTOR_BYTES = 512;

    record Counters(long nanos, long reads, long readBytes, long writes, long writtenBytes) {}

    Path disk() {
        return directory.resolve("disk");
    }

    Counters counters() throws IOException {
        long[] fields = Arrays.stream(
                        Files.readString(directory.resolve("stat")).strip().split(" +", -1))
                .mapToLong(Long::parseLong)
                .toArray();
        return new Counters(
                System.nanoTime(), fields[0], fields[2] * SECTOR_BYTES, fields[4], fields[6] * SECTOR_BYTES);
    }

    /** Returns the rates since an earlier time, in which the workload has moved so many bytes. */
    Map<Metric, Double> since(Counters before, long bytes) throws IOException {
        Counters now = counters();
        double seconds = (now.nanos - before.nanos) / 1e9;
        double reads = (double) (now.reads - before.reads);
        Map<Metric, Double> figures = new EnumMap<>(Metric.class);
        if (bytes > 0) {
            figures.put(Metric.DISK_READS_PER_MEGABYTE, reads / (bytes / 1e6));
        }
        figures.put(Metric.MEGABYTES_PER_SECOND, bytes / 1e6 / seconds);
        figures.put(Metric.DISK_READS, reads);
        figures.put(Metric.DISK_READS_PER_SECOND, reads / seconds);
        figures.put(Metric.DISK_WRITES_PER_SECOND, (now.writes - before.writes) / seconds);
        figures.put(Metric.DISK_READ_RATE, (now.readBytes - before.readBytes) / 1e6 / seconds);
        figures.put(Metric.DISK_WRITE_RATE, (now.writtenBytes - before.writtenBytes) / 1e6 / seconds);
        return figures;
    }

    /** Switches the latency and the limits on or off. */
    void throttle(boolean on) throws IOException {
        if (on) {
            Files.deleteIfExists(directory.resolve("bypass"));
        } else {
            Files.writeString(directory.resolve("bypass"), "");
        }
    }

    /** Removes all files from the page cache, after the reads of earlier consumers have ended or 3 s have passed. */
    void evict() throws IOException, InterruptedException {
        long reads = -1;
        for (int waits = 0; waits < 30 && reads != counters().reads; waits++) {
            reads = counters().reads;
            TimeUnit.MILLISECONDS.sleep(100);
        }
        // The broker may delete a file meanwhile.
        shell("sync -f . && find . -ignore_readdir_race -type f -size +0 -exec dd if={} iflag=nocache count=0 ';'");
    }

    /** Returns the size of the page cache within the memory limit. */
    long cachedBytes() throws IOException {
        return Files.readAllLines(directory.resolve("memory/memory.stat")).stream()
                .filter(line -> line.startsWith("cache "))
                .mapToLong(line -> Long.parseLong(line.substring("cache ".length())))
                .sum();
    }

    /** Runs a script in the root of the file system. */
    void shell(String script) throws IOException, InterruptedException {
        Path log = directory.resolve("shell.log");
        Process process = new ProcessBuilder("sh", "-c", script)
                .directory(disk().toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (process.waitFor() != 0) {
            throw new IOException(script + " failed: " + Files.readString(log));
        }
    }
}
