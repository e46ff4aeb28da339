package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs an installed copy of the launcher that reads the kernel's files from a directory. Its JVM prints the class
 * archive that it is given, and its background job waits for the file {@code go}.
 */
@EnabledOnOs(OS.LINUX)
final class LauncherArchiveTest {
    private final Map<String, String> environment = new HashMap<>();
    private Path root;
    private Path cache;

    @BeforeEach
    void install(@TempDir Path directory) throws IOException {
        root = directory.toRealPath();
        cache = root.resolve(".cache/thalweg-classes");
        write("proc/meminfo", "MemTotal: 16000000 kB\nMemAvailable: 8000000 kB");
        write("proc/self/cgroup", "1:pids:/user@1.service\n0::/user@1.service/app.slice/app-terminal@1.service");
        write("jdk/release", "JAVA_VERSION=\"25\"");
        write("jdk/bin/java", """
                #!/bin/sh
                for option; do
                  case $option in
                    -XX:SharedArchiveFile=*) echo "${option#*=}" ;;
                    -XX:ArchiveClassesAtExit=*)
                      echo "run$JAVA_TOOL_OPTIONS at $NICENESS" >>"$HOME/runs"
                      echo classes >"${option#*=}"
                      [ ! -f "$HOME/broken" ] || exit 1 ;;
                  esac
                done""");
        // A job at the lowest priority could starve on a busy machine.
        write("tools/nice", "#!/bin/sh\nexport NICENESS=$2; shift 2; exec \"$@\"");
        write("tools/df", "#!/bin/sh\nprintf 'header\\ndisk 9000000 0 9000000\\n'");
        write("tools/sleep", """
                #!/bin/sh
                for i in $(seq 3000); do [ -d "$HOME" ] && [ ! -f "$HOME/go" ] || exit 0; command -p sleep 0.02; done
                touch "$HOME/delayed\"""");
        write("thalweg/deploy/local/broker.properties", "");
        write("thalweg/lib/a.jar", "one");
        write(
                "thalweg/bin/thalweg",
                Files.readString(Path.of("../../deploy/bin/thalweg")).replaceAll("/(proc|sys)/", root + "/$1/"));
        environment.put("PATH", root.resolve("tools") + ":" + System.getenv("PATH"));
        environment.put("HOME", root.toString());
        environment.put("JAVA_HOME", root.resolve("jdk").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic list", "server --dev"})
    void shouldCreateOneArchiveWithoutDelayingConcurrentCommands(String command) throws Exception {
        environment.put("JAVA_TOOL_OPTIONS", "-javaagent:agent.jar");

        assertThat(bash("{ for i in 1 2 3; do thalweg/bin/thalweg " + command + " 3>&1 & done; wait; } | cat"))
                .isEmpty();
        assertThat(root.resolve("delayed")).doesNotExist();
        finishJob("wrote");

        assertThat(Path.of(thalweg("server"))).hasParent(cache).hasContent("classes");
        assertThat(root.resolve("runs")).hasContent("run at 19");
        assertThat(Files.getPosixFilePermissions(cache)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void shouldNotRepeatAFailedAttemptOnTheSameDay() throws Exception {
        write("tools/date", "#!/bin/sh\necho 20270101");
        write("broken", "");
        thalweg("topic list");
        Path attempt = finishJob("did not create a class archive");
        write(attempt + "/log", "first");

        assertThat(thalweg("topic list")).isEmpty();
        assertThat(attempt.resolve("log")).hasContent("first");
        assertThat(entries(".*")).containsExactly(attempt);

        Files.delete(root.resolve("broken"));
        Files.setLastModifiedTime(attempt, FileTime.fromMillis(0));
        write("tools/date", "#!/bin/sh\necho 20270103");
        thalweg("topic list");
        await().atMost(Duration.ofMinutes(1)).until(() -> !Files.exists(attempt));
        finishJob("wrote");
    }

    @ParameterizedTest
    @ValueSource(strings = {"thalweg/lib/a.jar", "jdk/bin/java"})
    void shouldReplaceTheArchiveOfTheInstallationOnlyWhenItIsOutdated(String changed) throws Exception {
        thalweg("archive-classes");
        assertThat(thalweg("topic list")).endsWith("lib/../classes.jsa");
        assertThat(cache).doesNotExist();

        bash("echo >>" + changed);
        thalweg("topic list");
        finishJob("wrote");

        assertThat(Path.of(thalweg("topic list"))).hasParent(cache);
    }

    @Test
    void shouldKeepTheThreeNewestArchives() throws Exception {
        for (int i = 1; i <= 4; i++) {
            Files.setLastModifiedTime(write(cache + "/" + i + ".jsa", ""), FileTime.fromMillis(i * 1000L));
        }
        bash("chmod 700 .cache .cache/*");

        thalweg("archive-classes --user");

        assertThat(entries(".*"))
                .containsExactlyInAnyOrder(Path.of(thalweg("server")), cache.resolve("3.jsa"), cache.resolve("4.jsa"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"g+w .cache/thalweg-classes", "o+w,+t .cache/thalweg-classes", "o+w .cache", "g+w ."})
    void shouldIgnoreACacheThatOthersCanChange(String change) throws Exception {
        thalweg("archive-classes --user");

        bash("chmod " + change);

        assertThat(thalweg("topic list")).isEmpty();
        assertThat(entries(".*")).hasSize(1);
        assertThat(thalweg("archive-classes --user || true")).contains("set XDG_CACHE_HOME");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "THALWEG_AUTO_ARCHIVE=false thalweg/bin/thalweg",
                "KUBERNETES_SERVICE_HOST=127.0.0.1 thalweg/bin/thalweg",
                "CI=true thalweg/bin/thalweg",
                "THALWEG_CLASSPATH=. thalweg/bin/thalweg",
                "env -u HOME thalweg/bin/thalweg",
                "HOME=$HOME/missing thalweg/bin/thalweg",
                "XDG_CACHE_HOME=.cache thalweg/bin/thalweg",
                "thalweg/bin/thalweg server --config broker.properties",
                "mkdir -p deploy deploy/cli/target; mv thalweg/bin deploy; mv thalweg deploy/cli/target;"
                        + " deploy/bin/thalweg"
            })
    void shouldStartNoJobForTheseCommands(String command) throws Exception {
        assertThat(bash(command)).isEmpty();
        assertThat(cache).doesNotExist();
        assertThat(root.resolve("missing")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "proc/self/cgroup, 0::/system.slice/backup.service",
        "proc/self/cgroup, 1:name=systemd:/system.slice/backup.service",
        "sys/fs/cgroup/memory.max, 2000000000",
        "sys/fs/cgroup/cpu.max, 200000 100000",
        "sys/fs/cgroup/cpu/cpu.cfs_quota_us, 200000",
        "proc/meminfo, MemTotal: 16000000 kB|MemAvailable: 1000000 kB",
        "tools/df, #!/bin/sh|echo header; echo disk 9000000 8000000 1000000"
    })
    void shouldStartNoJobInAServiceOrWithFewResources(String file, String lines) throws Exception {
        write(file, lines.replace('|', '\n'));

        assertThat(thalweg("topic list")).isEmpty();
        assertThat(entries(".*")).isEmpty();
    }

    @Test
    void shouldRejectAMistypedOptOut() throws Exception {
        environment.put("THALWEG_AUTO_ARCHIVE", "off");

        assertThat(thalweg("topic list || echo failed")).contains("'off'", "true or false", "failed");
    }

    /** Lets the only background job run, and returns its directory. */
    private Path finishJob(String message) throws IOException {
        List<Path> attempts = entries("\\d+\\.\\d{8}");
        assertThat(attempts).hasSize(1);
        write("go", "");
        Path log = attempts.get(0).resolve("log");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> Files.exists(log) && Files.readString(log).contains(message));
        return attempts.get(0);
    }

    private List<Path> entries(String pattern) throws IOException {
        if (!Files.exists(cache)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(cache)) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .toList();
        }
    }

    private String thalweg(String arguments) throws Exception {
        return bash("thalweg/bin/thalweg " + arguments);
    }

    private String bash(String line) throws Exception {
        var builder =
                new ProcessBuilder("bash", "-ec", line).directory(root.toFile()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.strip();
    }

    private Path write(String name, String content) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
