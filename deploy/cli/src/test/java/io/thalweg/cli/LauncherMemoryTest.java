package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a copy of the launcher that reads the kernel's files from a directory, with a JVM that prints its options. */
@EnabledOnOs(OS.LINUX)
final class LauncherMemoryTest {
    private static final int LARGE_MIB = 65_536;

    @TempDir
    private Path root;

    @ParameterizedTest
    @CsvSource({"512,256,256", "1024,512,256", "1536,512,256", "2048,512,256", "7800,1920,480", "65536,4096,1024"})
    void shouldFollowTheMachine(int memoryMib, int heapMib, int directMib) throws Exception {
        assertThat(limits(memoryMib, "")).isEqualTo("-Xmx%dm -XX:MaxDirectMemorySize=%dm", heapMib, directMib);
    }

    @ParameterizedTest
    @CsvSource({
        "0::/, memory.max",
        "0::/a.slice/b.service, a.slice/b.service/memory.high",
        "0::/a.slice/b.service, a.slice/memory.max",
        "4:memory:/a/b, memory/a/b/memory.limit_in_bytes",
        "4:memory:/a/b, memory/a/memory.limit_in_bytes",
        "'4:cpu,memory:/docker/not:mounted', memory/memory.limit_in_bytes"
    })
    void shouldFollowTheLowestLimitOfTheCgroups(String membership, String limitFile) throws Exception {
        write("proc/self/cgroup", "9:name=systemd:/other\n" + membership + "\n1:pids:/");
        write("sys/fs/cgroup/other/memory.max", "1000000");
        write("sys/fs/cgroup/memory.max", Long.toString(8L << 30));
        write("sys/fs/cgroup/a.slice/b.service/memory.max", "max");
        write("sys/fs/cgroup/memory/a/b/memory.limit_in_bytes", "9223372036854771712");
        write("sys/fs/cgroup/" + limitFile, Long.toString(1536L << 20));

        assertThat(limits(LARGE_MIB, "")).isEqualTo("-Xmx512m -XX:MaxDirectMemorySize=256m");
    }

    @Test
    void shouldKeepExplicitSizes() throws Exception {
        assertThat(limits(LARGE_MIB, "-Xmx2g")).isEqualTo("-XX:MaxDirectMemorySize=256m -Xmx2g");
        assertThat(limits(LARGE_MIB, "-XX:MaxRAMPercentage=50")).doesNotContain("-Xmx");
        assertThat(limits(LARGE_MIB, "-XX:MaxDirectMemorySize=99m")).endsWith("=99m");
        assertThat(limits(512, "-Xms512m")).startsWith("-Xmx512m");
    }

    /** With a growing heap of this size, a store of 20 TB causes a full collection every few seconds. */
    @Test
    void shouldKeepBatchesOutOfTheOldRegionsOfTheChartsHeap() throws Exception {
        String names = "-Xms.*|-XX:(G1NewSizePercent|InitiatingHeapOccupancyPercent).*";

        assertThat(options(1536, "", names))
                .startsWith("-Xms512m")
                .endsWith("-XX:G1NewSizePercent=20 -XX:InitiatingHeapOccupancyPercent=45");
        assertThat(options(LARGE_MIB, "", names)).isEqualTo("-Xms64m -XX:InitiatingHeapOccupancyPercent=30");
        assertThat(options(LARGE_MIB, "-Xms512m -Xmx512m", names)).contains("OccupancyPercent=45");
        assertThat(options(LARGE_MIB, "-Xms1g -Xmx1g", names)).doesNotContain("OccupancyPercent=45");
        assertThat(options(1536, "-Xmx300m", names)).startsWith("-Xms64m");
        assertThat(options(1536, "-XX:+UseZGC", names)).startsWith("-Xms64m");
    }

    private String limits(int machineMib, String javaOptions) throws Exception {
        return options(machineMib, javaOptions, "-Xmx.*|-XX:MaxDirect.*");
    }

    private String options(int machineMib, String javaOptions, String pattern) throws Exception {
        write("proc/meminfo", "MemTotal:    " + machineMib * 1024 + " kB\nMemFree: 1 kB");
        write("release", "JAVA_VERSION=\"25\"");
        Path java = write("bin/java", "#!/bin/sh\nprintf '%s\\n' \"$@\"");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        write(
                "bin/thalweg",
                Files.readString(Path.of("../../deploy/bin/thalweg")).replaceAll("/(proc|sys)/", "$1/"));
        var builder = new ProcessBuilder("bash", "bin/thalweg", "server").directory(root.toFile());
        builder.environment().keySet().removeIf(name -> !name.equals("PATH"));
        builder.environment()
                .putAll(Map.of(
                        "JAVA_HOME", root.toString(), "THALWEG_CLASSPATH", ".", "THALWEG_JAVA_OPTS", javaOptions));

        builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:MaxRAMPercentage=75");

        Process process = builder.start();
        String options = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.getErrorStream()).isEmpty();
        assertThat(process.waitFor()).isZero();
        return options.lines().filter(line -> line.matches(pattern)).collect(Collectors.joining(" "));
    }

    private Path write(String name, String content) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content + "\n");
    }
}
