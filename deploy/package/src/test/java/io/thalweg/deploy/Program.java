package io.thalweg.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** What a program of this machine did. */
public record Program(int exitCode, String out, String err) {

    public static boolean isInstalled(String name) {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, name)));
    }

    /** Runs it without the clusters of whoever runs the tests. */
    public static Program run(String... command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("KUBECONFIG", "/dev/null");
        return run(builder);
    }

    public static Program run(ProcessBuilder builder) throws IOException, InterruptedException {
        Path errors = Files.createTempFile("thalweg-program", ".err");
        try {
            Process process = builder.redirectError(errors.toFile()).start();
            process.getOutputStream().close();
            String out = new String(process.getInputStream().readAllBytes(), UTF_8);
            return new Program(process.waitFor(), out, Files.readString(errors));
        } finally {
            Files.delete(errors);
        }
    }

    /** Fails unless the program succeeded, and returns its output. */
    public String succeeded() {
        assertThat(exitCode).as("%s%s", out, err).isZero();
        return out;
    }
}
