package io.thalweg.cli.local;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts broker processes from the installation's own launcher and template. */
final class BrokerLauncher {
    private static final Path NEW_SESSION = Path.of("/usr/bin/setsid");

    /** A process whose parent does not ask for its exit status ends without an event. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** So many brokers that live for an hour had better do without the optimizing compiler. */
    private static final int FEW_PROCESSORS = 2;

    private final Path launcher;
    private final Path template;
    private final Path secureTemplate;

    BrokerLauncher(Path home) {
        Path installed = home.resolve("bin/thalweg");
        this.launcher = Files.exists(installed) ? installed : home.resolve("deploy/bin/thalweg");
        this.template = home.resolve("deploy/local/broker.properties");
        this.secureTemplate = home.resolve("deploy/local/secure.properties");
    }

    /** Starts broker {@code id} in the background; its output goes to its log file. It outlives this process. */
    void launch(LocalLayout layout, LocalTopology topology, int id) {
        try {
            Files.createDirectories(layout.folder(id));
            Files.writeString(layout.configFile(id), configuration(layout, topology, id));
            layout.linkInstalledName(id);
            List<String> command = new ArrayList<>();
            if (Files.isExecutable(NEW_SESSION)) {
                // A session of its own, so that an interrupt typed at this terminal does not stop the broker.
                command.add(NEW_SESSION.toString());
            }
            command.addAll(List.of(
                    launcher.toString(),
                    "server",
                    "--config",
                    layout.configFile(id).toString()));
            ProcessBuilder builder = new ProcessBuilder(command);
            // These brokers share the machine, so none sizes its heap for all of it. The user's -Xmx wins.
            builder.environment().merge("THALWEG_JAVA_OPTS", "-Xmx512m", (user, heap) -> heap + " " + user);
            if (Runtime.getRuntime().availableProcessors() <= FEW_PROCESSORS) {
                builder.environment().putIfAbsent("THALWEG_COMPILER", "quick");
            }
            Process process = builder.redirectInput(new File("/dev/null"))
                    .redirectErrorStream(true)
                    .redirectOutput(
                            ProcessBuilder.Redirect.appendTo(layout.logFile(id).toFile()))
                    .start();
            layout.writeProcess(id, process.toHandle());
        } catch (IOException e) {
            throw LocalFailure.failed(
                    "cannot start broker " + id + ": " + e.getMessage(), "check " + layout.folder(id));
        }
    }

    private String configuration(LocalLayout layout, LocalTopology topology, int id) throws IOException {
        String text = Files.readString(template) + (topology.secure() ? Files.readString(secureTemplate) : "");
        Map<String, String> values = Map.of(
                "cluster.id",
                topology.clusterId().toString(),
                "broker.id",
                Integer.toString(id),
                "data.dir",
                layout.dataFolder(id).toString(),
                "security.dir",
                layout.securityFolder().toString(),
                "metadata.voters",
                topology.voters(),
                "port.client",
                Integer.toString(topology.clientPort(id)),
                "port.peer",
                Integer.toString(topology.peerPort(id)),
                "port.raft",
                Integer.toString(topology.raftPort(id)),
                "port.http",
                Integer.toString(topology.httpPort(id)));
        for (Map.Entry<String, String> value : values.entrySet()) {
            text = text.replace("${" + value.getKey() + "}", value.getValue());
        }
        if (topology.registry()) {
            text += "listener.registry.bind = 127.0.0.1:" + topology.registryPort(id) + "\n";
        }
        if (topology.rest()) {
            text += "listener.rest.bind = 127.0.0.1:" + topology.restPort(id) + "\n";
        }
        return topology.kafka() ? text + "listener.kafka.bind = 127.0.0.1:" + topology.kafkaPort(id) + "\n" : text;
    }

    /** Whether the process was gone within the limit. */
    static boolean awaitExit(ProcessHandle process, Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (ProcessIdentity.runs(process)) {
            long left = deadline - System.nanoTime();
            if (left <= 0 || !awaitEvent(process, Math.min(left, LOOK_NANOS))) {
                return false;
            }
        }
        return true;
    }

    /** Returns when the process has ended or the time is up; false if this thread was interrupted. */
    private static boolean awaitEvent(ProcessHandle process, long nanos) {
        try {
            process.onExit().get(nanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
