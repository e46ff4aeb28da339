package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.cli.terminal.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

/** A continuous mirror on a thread of the test. */
final class RunningMirror implements AutoCloseable {

    private final ByteArrayOutputStream notes = new ByteArrayOutputStream();
    private final Thread thread;

    RunningMirror(String options, Object... more) {
        var errors = new PrintStream(notes, true, StandardCharsets.UTF_8);
        var terminal =
                Terminal.of(InputStream.nullInputStream(), OutputStream.nullOutputStream(), errors, false, false);
        String[] command = CopiedCluster.arguments("mirror " + options, more);
        thread = new Thread(() -> Main.run(terminal, Map.of(), command));
        thread.start();
    }

    String notes() {
        return notes.toString(StandardCharsets.UTF_8);
    }

    void awaitNote(String text) {
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(notes()).contains(text));
    }

    @Override
    public void close() {
        thread.interrupt();
        await().atMost(Duration.ofMinutes(1)).until(() -> !thread.isAlive());
    }
}
