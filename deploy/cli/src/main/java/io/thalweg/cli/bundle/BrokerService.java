package io.thalweg.cli.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.stream.deadline.BoundedCall;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Starts the systemd unit of the packages. */
final class BrokerService {
    static final String USER = "thalweg";

    private static final String LAUNCHER = "/usr/bin/thalweg";
    private static final List<String> ENABLE = List.of("systemctl", "enable", "--now", "thalweg");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Terminal terminal;

    BrokerService(Terminal terminal) {
        this.terminal = terminal;
    }

    /** Checks the host first, because systemctl also succeeds if the broker exits a moment after its start. */
    void start(Path configFile) {
        String findings = run(
                List.of("runuser", "-u", USER, "--", LAUNCHER, "server", "--check", "--config", configFile.toString()),
                "fix the problem, and run this command again");
        findings.lines()
                .filter(line -> line.startsWith("WARNING"))
                .forEach(line -> terminal.note(line.replaceAll("\\s+", " ")));
        var unused = run(ENABLE, "without systemd, run `thalweg server --config " + configFile + "` as " + USER);
    }

    /** Returns the output of a command that succeeded. */
    private String run(List<String> command, String remedy) {
        var builder = new ProcessBuilder(command)
                // The broker's user may have no access to the operator's working directory.
                .directory(new File("/"))
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true);
        // The service does not get the operator's variables either.
        builder.environment().keySet().removeIf(name -> name.startsWith("THALWEG_"));
        builder.environment().put("THALWEG_JAVA_HOME", System.getProperty("java.home"));
        String failure;
        try {
            Process process = builder.start();
            String output = awaitOutput(process, TIMEOUT);
            int exitCode = process.exitValue();
            if (exitCode == 0) {
                return output;
            }
            failure = "exited with " + exitCode + ":\n" + output.stripTrailing();
        } catch (IOException e) {
            failure = "failed: " + e.getMessage();
        }
        throw new CommandFailure(
                ExitCode.FAILED,
                "START_FAILED",
                "the bundle is installed, but the broker was not started: `" + String.join(" ", command) + "` "
                        + failure,
                remedy);
    }

    /** Waits for the process to exit. At the timeout, kills the process and its descendants. */
    static String awaitOutput(Process process, Duration timeout) throws IOException {
        try {
            return new BoundedCall(timeout)
                    .run(
                            () -> {
                                String output =
                                        new String(process.getInputStream().readAllBytes(), UTF_8);
                                process.onExit().join();
                                return output;
                            },
                            () -> {});
        } catch (IOException e) {
            // On this thread, because the command is about to exit.
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.toHandle().destroyForcibly();
            throw e;
        }
    }
}
