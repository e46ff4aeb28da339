package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A command in the folder of the Node.js client. */
final class NodeProcess implements AutoCloseable {
    private final Path log = Files.createTempFile("thalweg-node-", ".log");
    private final Process process;

    NodeProcess(String command, Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command.split(" "))
                .directory(new File("../../client-sdk/node"))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        process = builder.start();
    }

    static boolean isOnPath(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    /** Closes its input, and waits for its end. */
    boolean succeeds() throws IOException, InterruptedException {
        process.getOutputStream().close();
        return process.waitFor(5, TimeUnit.MINUTES) && process.exitValue() == 0;
    }

    void assertSuccess() throws IOException, InterruptedException {
        assertThat(succeeds()).as("%s", output()).isTrue();
    }

    void assertRunning() throws IOException {
        assertThat(process.isAlive()).as("%s", output()).isTrue();
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    @Override
    public void close() throws IOException {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
        Files.delete(log);
    }
}
