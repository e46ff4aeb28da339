package io.thalweg.cli.local;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Where the files of a local cluster are, and how its state is read from them. */
final class LocalLayout {
    private static final String FILE = "cluster.properties";
    private static final String[] NONE = {};

    private final Path root;

    LocalLayout(Path root) {
        this.root = root;
    }

    Path root() {
        return root;
    }

    Path clusterFile() {
        return root.resolve(FILE);
    }

    Path folder(int id) {
        return root.resolve("broker-" + id);
    }

    Path securityFolder() {
        return root.resolve("security");
    }

    /** The cluster id in the name ensures that deleting the cluster deletes no directory of the user. */
    Path tierFolder() {
        return root.resolve("tier-" + readExisting().clusterId());
    }

    Path configFile(int id) {
        return folder(id).resolve("broker.properties");
    }

    /** Also gives the configuration the name that it has on an installed host, which the manual's commands use. */
    void linkInstalledName(int id) throws IOException {
        Path link = installedName(id);
        if (!Files.exists(link)) {
            try {
                Files.createSymbolicLink(link, configFile(id).getFileName());
            } catch (FileSystemException | UnsupportedOperationException noLinks) {
                Files.copy(configFile(id), link);
            }
        }
    }

    private Path installedName(int id) {
        return folder(id).resolve("server.properties");
    }

    Path dataFolder(int id) {
        return folder(id).resolve("data");
    }

    Path logFile(int id) {
        return folder(id).resolve("server.log");
    }

    private Path processFile(int id) {
        return folder(id).resolve("process");
    }

    boolean exists() {
        return Files.exists(root.resolve(FILE));
    }

    LocalTopology readExisting() {
        if (!exists()) {
            throw LocalFailure.notFound(
                    "there is no local cluster in " + root,
                    "run `thalweg local up` to create one, or choose another directory with --dir");
        }
        return read();
    }

    LocalTopology read() {
        var properties = new Properties();
        try (var in = Files.newBufferedReader(root.resolve(FILE), StandardCharsets.UTF_8)) {
            properties.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return LocalTopology.of(
                        UUID.fromString(properties.getProperty("cluster.id")),
                        Integer.parseInt(properties.getProperty("brokers")),
                        Integer.parseInt(properties.getProperty("base.port")))
                .secured(Boolean.parseBoolean(properties.getProperty("secure")))
                .withKafka(Boolean.parseBoolean(properties.getProperty("kafka")))
                .withRegistry(Boolean.parseBoolean(properties.getProperty("registry")))
                .withRest(Boolean.parseBoolean(properties.getProperty("rest")));
    }

    void write(LocalTopology topology) {
        var properties = new Properties();
        properties.setProperty("cluster.id", topology.clusterId().toString());
        properties.setProperty("brokers", Integer.toString(topology.brokerCount()));
        properties.setProperty("base.port", Integer.toString(topology.basePort()));
        properties.setProperty("secure", Boolean.toString(topology.secure()));
        properties.setProperty("kafka", Boolean.toString(topology.kafka()));
        properties.setProperty("registry", Boolean.toString(topology.registry()));
        properties.setProperty("rest", Boolean.toString(topology.rest()));
        var text = new StringWriter();
        try {
            properties.store(text, "Written by `thalweg local up`.");
            Files.createDirectories(root);
            Files.writeString(root.resolve(FILE), text.toString());
        } catch (IOException e) {
            throw LocalFailure.failed("cannot write " + root + ": " + e.getMessage(), "choose another --dir");
        }
    }

    /** Makes the folder one without a cluster; it goes as well, unless something else is in it. */
    void deleteOwnFile() throws IOException {
        Files.deleteIfExists(root.resolve(FILE));
        try (var others = Files.list(root)) {
            if (others.findAny().isPresent()) {
                return;
            }
        }
        Files.delete(root);
    }

    /**
     * Notes the process; the time of its start is for people, and for installations that know no {@link
     * ProcessIdentity}.
     */
    void writeProcess(int id, ProcessHandle process) throws IOException {
        Files.writeString(
                processFile(id),
                process.pid() + "\n" + ProcessIdentity.startTime(process) + "\n" + ProcessIdentity.of(process) + "\n");
    }

    /** The live process that was started last for this broker, or that was started with its configuration by hand. */
    @Nullable
    ProcessHandle process(int id) {
        ProcessHandle noted = notedProcess(id);
        return noted != null || !dataInUse(id) ? noted : processByArguments(id);
    }

    /** Whether a process has the broker's data folder, known or not. */
    boolean dataInUse(int id) {
        return DataLock.isHeld(dataFolder(id));
    }

    private @Nullable ProcessHandle notedProcess(int id) {
        Path file = processFile(id);
        if (!Files.exists(file)) {
            return null;
        }
        try {
            List<String> lines = Files.readAllLines(file);
            long pid = Long.parseLong(lines.get(0));
            String start = lines.get(1);
            String identity = lines.size() > 2 ? lines.get(2) : null;
            return ProcessHandle.of(pid)
                    .filter(ProcessIdentity::runs)
                    .filter(process -> identity == null
                            ? ProcessIdentity.startTime(process).equals(start)
                            : ProcessIdentity.of(process).equals(identity))
                    .orElse(null);
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException e) {
            // The lock of the data folder tells whether the broker runs.
            return null;
        }
    }

    private @Nullable ProcessHandle processByArguments(int id) {
        ProcessHandle found = processWith(configFile(id));
        return found != null ? found : processWith(installedName(id));
    }

    private static @Nullable ProcessHandle processWith(Path config) {
        List<String> start = List.of("server", "--config", config.toString());
        return ProcessHandle.allProcesses()
                .filter(process -> Collections.indexOfSubList(
                                Arrays.asList(process.info().arguments().orElse(NONE)), start)
                        >= 0)
                .filter(ProcessIdentity::runs)
                .findFirst()
                .orElse(null);
    }
}
