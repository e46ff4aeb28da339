package io.thalweg.benchmark.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Writes settings for a broker. */
final class PropertiesFile {
    private PropertiesFile() {}

    static void write(Path file, Map<String, String> settings) throws IOException {
        Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
        // createDirectories rejects a link to a directory.
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
        }
        Files.writeString(
                file,
                settings.entrySet().stream()
                        .map(setting -> setting.getKey() + "=" + setting.getValue() + "\n")
                        .collect(Collectors.joining()));
    }
}
