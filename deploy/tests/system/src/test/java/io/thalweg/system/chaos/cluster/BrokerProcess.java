package io.thalweg.system.chaos.cluster;

import io.thalweg.system.chaos.disk.BrokerDisk;
import io.thalweg.system.chaos.network.Address;
import io.thalweg.system.chaos.network.Command;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One broker as a process of its own. Used by one thread, except where a method says otherwise. */
public final class BrokerProcess {
    private static final Duration LONGEST_STOP = Duration.ofSeconds(40);
    private static final Duration MAX_FAST_START = Duration.ofSeconds(4);
    private static final String INHERITED_OPTIONS =
            "-Xmx512m " + System.getenv().getOrDefault("THALWEG_JAVA_OPTS", "");
    private static final int ASK_MILLIS = 1_000;
    private static final int HANG_MILLIS = 30_000;

    private final int id;
    private final List<String> inside;
    private final List<String> command;
    private final Path log;
    private final Path data;
    private final Address http;
    private final Map<String, String> environment = new TreeMap<>();
    private @Nullable BrokerDisk disk;
    private volatile @Nullable Process process;
    private volatile @Nullable CpuQuota quota;
    private boolean paused;
    private volatile long logBegin;
    private volatile long startedNanos;
    private volatile @Nullable Process joined;

    /** @param http where it is asked how it is */
    BrokerProcess(int id, Path home, Path folder, List<String> inside, Map<String, String> settings, Address http) {
        this.id = id;
        this.log = folder.resolve("server.log");
        this.data = Path.of(settings.getOrDefault("data.dir", ""));
        this.http = http;
        this.inside = inside;
        Path config = folder.resolve("broker.properties");
        this.command = new ArrayList<>(inside);
        command.addAll(List.of(home.resolve("deploy/bin/thalweg").toString(), "server", "--config", config.toString()));
        try {
            Files.createDirectories(folder);
            Files.writeString(
                    config,
                    settings.entrySet().stream()
                            .map(setting -> setting.getKey() + " = " + setting.getValue() + "\n")
                            .collect(Collectors.joining()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int id() {
        return id;
    }

    public boolean isRunning() {
        Process current = process;
        return current != null && current.isAlive();
    }

    /** The id of its process while it runs. From any thread. */
    public OptionalLong process() {
        Process current = process;
        return current != null && current.isAlive() ? OptionalLong.of(current.pid()) : OptionalLong.empty();
    }

    /** Its data folder. */
    public Path data() {
        return data;
    }

    /** Puts a disk under its data folder, before its first start. */
    void use(BrokerDisk newDisk) {
        disk = newDisk;
    }

    /** The disk under its data folder, where {@link BrokerSet#hasDisks} says that there is one. */
    public BrokerDisk disk() {
        return Objects.requireNonNull(disk);
    }

    /** Runs another server on this broker's network and disk, from the next start on. */
    public void setCommand(List<String> server) {
        command.subList(inside.size(), command.size()).clear();
        command.addAll(server);
    }

    /** Sets a variable of its environment from the next start on; an empty value takes it out. */
    public void setVariable(String name, String value) {
        environment.put(name, value);
    }

    /** Says whether garbage collection runs all the time, from the next start on. */
    public void forceCollection(boolean forced) {
        setVariable("THALWEG_JAVA_OPTS", "-Dthalweg.collection.forced=" + forced);
    }

    /** Starts it if it does not run; does not wait until it serves. */
    public void start() {
        if (isRunning()) {
            return;
        }
        try {
            logBegin = Files.exists(log) ? Files.size(log) : 0;
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectInput(new File("/dev/null"))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            // These brokers live for a minute, many on one machine.
            builder.environment().put("THALWEG_COMPILER", "quick");
            if (disk != null) {
                builder.environment().putAll(disk.environment());
            }
            environment.forEach((name, value) -> {
                if (value.isEmpty()) {
                    builder.environment().remove(name);
                } else {
                    builder.environment().put(name, value);
                }
            });
            builder.environment()
                    .merge("THALWEG_JAVA_OPTS", INHERITED_OPTIONS, (own, inherited) -> inherited + " " + own);
            startedNanos = System.nanoTime();
            process = builder.start();
            if (quota != null) {
                process().ifPresent(quota::add);
            }
            paused = false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether it has not reached the metadata leader in the time that a start usually takes. From any thread. */
    boolean isStartingSlowly() {
        Process current = process;
        // Less load gives no CPU time to a broker with a quota.
        if (quota != null
                || current == null
                || current.equals(joined)
                || !current.isAlive()
                || System.nanoTime() - startedNanos < MAX_FAST_START.toNanos()) {
            return false;
        }
        if (said().contains("session with the metadata leader")) {
            joined = current;
            return false;
        }
        return true;
    }

    /** Limits the broker to a percentage of one CPU, also after a restart, until {@link BrokerSet#heal}. */
    public void limitCpu(int percent) {
        if (quota == null) {
            quota = new CpuQuota();
            process().ifPresent(quota::add);
        }
        quota.limit(percent);
    }

    void liftCpuLimit() {
        if (quota != null) {
            quota.limit(0);
        }
    }

    /** Kills the broker, and removes its control group. */
    void close() {
        kill();
        if (quota != null) {
            quota.close();
        }
    }

    /** What it has said since it was started last. */
    public String said() {
        try {
            byte[] all = Files.readAllBytes(log);
            int begin = (int) Math.min(logBegin, all.length);
            return new String(all, begin, all.length - begin, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** How it ended; only of one that was started and does not run. */
    public int exitCode() {
        return Objects.requireNonNull(process).exitValue();
    }

    /** Ends it with SIGKILL. */
    public void kill() {
        Process current = process;
        if (current != null) {
            current.destroyForcibly();
            awaitExit(current);
        }
    }

    /** Ends it with SIGTERM; it hands over its leaders first. Returns its exit code. */
    public int stop() {
        Process current = Objects.requireNonNull(process);
        current.destroy();
        if (!awaitExit(current)) {
            throw new IllegalStateException("broker " + id + " still runs after " + LONGEST_STOP + "; see " + log);
        }
        return current.exitValue();
    }

    /** Stops its clock with SIGSTOP. */
    public void pause() {
        signal("STOP");
        paused = true;
    }

    /** Lets a paused one go on. */
    public void resume() {
        if (paused && isRunning()) {
            signal("CONT");
        }
        paused = false;
    }

    private void signal(String name) {
        Command.require(
                "kill",
                "-" + name,
                Long.toString(Objects.requireNonNull(process).pid()));
    }

    private static boolean awaitExit(Process process) {
        try {
            return process.waitFor(LONGEST_STOP.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Its own word that it serves and that its replicas have caught up. */
    public boolean isReady() {
        try {
            HttpURLConnection connection = ask("/health/ready", ASK_MILLIS);
            try {
                return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether it has been ready, and is unready because a replica is out of sync or has only just caught up. */
    public boolean reportsOutOfSync() {
        try {
            HttpURLConnection connection = ask("/health/ready", ASK_MILLIS);
            boolean unready = connection.getResponseCode() == HttpURLConnection.HTTP_UNAVAILABLE;
            try (InputStream reason = unready ? connection.getErrorStream() : null) {
                return reason != null
                        && new String(reason.readAllBytes(), StandardCharsets.UTF_8).startsWith("out of sync");
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return false;
        }
    }

    /** Its meters in Prometheus text format. */
    public String metrics() {
        try (InputStream page = ask("/metrics", HANG_MILLIS).getInputStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private HttpURLConnection ask(String path, int answerMillis) throws IOException {
        var connection =
                (HttpURLConnection) URI.create("http://" + http + path).toURL().openConnection();
        connection.setConnectTimeout(ASK_MILLIS);
        connection.setReadTimeout(answerMillis);
        return connection;
    }

    /** Ends what ails its disk. */
    void mendDisk() {
        if (disk != null) {
            disk.recover();
        }
    }

    /** Lines of its log that tell of a defect. */
    List<String> alarms() {
        return logLines()
                .filter(line -> line.contains(" ERROR ") || line.contains("Exception in thread"))
                .map(line -> this + ": " + line)
                .toList();
    }

    Stream<String> logLines() {
        try {
            return Files.exists(log) ? Files.readAllLines(log).stream() : Stream.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return "broker " + id;
    }
}
