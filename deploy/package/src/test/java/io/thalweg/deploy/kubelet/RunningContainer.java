package io.thalweg.deploy.kubelet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** The first process of a container, and its log. */
record RunningContainer(ContainerSpec spec, Process process, Path logFile) {

    String log() throws IOException {
        return new String(Files.readAllBytes(logFile), UTF_8);
    }

    /** Waits for something that this container is to do, and fails if it ends first. */
    void awaitThat(String what, Callable<Boolean> condition) {
        await(what + ", see " + logFile)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(500))
                .atMost(MiniKubelet.PATIENCE)
                .failFast("ended before " + what + ", see " + logFile, () -> !process.isAlive())
                .until(condition);
    }

    int awaitExit(Duration limit) throws InterruptedException {
        assertThat(process.waitFor(limit.toSeconds(), TimeUnit.SECONDS))
                .as("ends, see %s", logFile)
                .isTrue();
        return process.exitValue();
    }

    void terminate() {
        process.children().forEach(ProcessHandle::destroy);
    }

    /** The process here is {@code unshare}, which ends when its child has. */
    void kill() throws InterruptedException {
        while (!process.waitFor(100, TimeUnit.MILLISECONDS)) {
            process.children().forEach(ProcessHandle::destroyForcibly);
        }
    }
}
