package io.thalweg.compatibility.rig;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.system.chaos.cluster.Patience;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A program that was started. It does not outlive this process. */
public final class Running implements AutoCloseable {
    /** Tells a hang from a busy machine. */
    public static final Duration LIMIT = Duration.ofMinutes(4);

    private static final int SHOWN_CHARACTERS = 2_500;

    private final String command;
    private final Process process;
    private final Path out;
    private final Path err;
    private final Thread atExit;

    Running(String command, Process process, Path out, Path err) {
        this.command = command;
        this.process = process;
        this.out = out;
        this.err = err;
        this.atExit = new Thread(process::destroyForcibly);
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /** Its standard output so far. */
    public String out() {
        return Scratch.read(out);
    }

    /** Its standard error so far. */
    public String err() {
        return Scratch.read(err);
    }

    /** Returns its exit code. */
    public int awaitEnd() {
        try {
            if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError("no end after " + LIMIT + ": " + this);
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Returns its standard output. */
    public String awaitSuccess() {
        assertThat(awaitEnd()).as("exit code of %s", this).isZero();
        return out();
    }

    /** Waits for something that this program brings about; fails at once if it ends without. */
    public void await(String what, BooleanSupplier condition) {
        Patience.until(LIMIT, () -> !process.isAlive() || condition.getAsBoolean());
        if (!condition.getAsBoolean()) {
            throw new AssertionError("waited in vain for " + what + ": " + this);
        }
    }

    /** Ends it with SIGTERM. */
    public void stop() {
        process.destroy();
        awaitEnd();
    }

    /** Ends it with SIGKILL. */
    public void kill() {
        process.destroyForcibly();
        awaitEnd();
    }

    @Override
    public void close() {
        kill();
        Runtime.getRuntime().removeShutdownHook(atExit);
    }

    @Override
    public String toString() {
        return command + "\n--- " + out + "\n" + end(out()) + "--- " + err + "\n" + end(err());
    }

    private static String end(String text) {
        return text.substring(Math.max(0, text.length() - SHOWN_CHARACTERS));
    }
}
