package io.thalweg.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A process that operates one client. {@code docs/other-languages.md} specifies its commands and events. */
final class ContractDriver implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Path output = Files.createTempFile("thalweg-driver-", ".log");
    private final Process process;

    ContractDriver(List<String> command, String bootstrap) throws IOException {
        var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("THALWEG_BOOTSTRAP", bootstrap);
        process = builder.start();
    }

    /** Writes one or more lines to the driver. */
    void command(String lines) throws IOException {
        process.getOutputStream().write((lines + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    /** Returns the remaining words of each complete line that starts with these words. */
    List<String> events(String prefix) throws IOException {
        String text = new String(Files.readAllBytes(output), UTF_8);
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> (line + " ").startsWith(prefix + " "))
                .map(line -> line.substring(prefix.length()).trim())
                .toList();
    }

    /** Waits for at least this number of events, and returns all of them. */
    List<String> awaitEvents(String prefix, int count) throws IOException {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .failFast(() -> assertThat(process.isAlive() || events(prefix).size() >= count)
                        .as("the driver is running: %s", this)
                        .isTrue())
                .untilAsserted(() -> assertThat(events(prefix).size())
                        .as("the number of events '%s' in: %s", prefix, this)
                        .isGreaterThanOrEqualTo(count));
        return events(prefix);
    }

    /** Sends SIGTERM. Unlike {@link Process#destroy}, this leaves the driver's input open. */
    void terminate() {
        process.toHandle().destroy();
    }

    void awaitExit() throws InterruptedException {
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("the driver has exited: %s", this)
                .isTrue();
    }

    void kill() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() throws IOException {
        kill();
        Files.delete(output);
    }

    /** Returns the end of the driver's output. */
    @Override
    public String toString() {
        try {
            String text = new String(Files.readAllBytes(output), UTF_8);
            return text.substring(Math.max(0, text.length() - 3_000));
        } catch (IOException e) {
            return e.toString();
        }
    }
}
