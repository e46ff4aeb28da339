package io.thalweg.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A copy of the manifests, in which a test puts overlays beside the shipped ones, as users do. */
public final class Overlays {
    public static final Path DEPLOY = Path.of("../../deploy").toAbsolutePath().normalize();
    private static final Pattern YAML = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL);

    private final Path folder;

    public Overlays(Path temporary) throws IOException {
        for (String part : List.of("kubernetes", "monitoring")) {
            try (Stream<Path> files = Files.walk(DEPLOY.resolve(part))) {
                for (Path file : files.toList()) {
                    Files.copy(file, temporary.resolve(DEPLOY.relativize(file)));
                }
            }
        }
        folder = temporary.resolve("kubernetes/overlays");
    }

    /** The first YAML on a page of {@code docs/operations} that has those words. */
    public static String onPage(String page, String words) throws IOException {
        return YAML.matcher(Files.readString(DEPLOY.resolveSibling("docs/operations/" + page)))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(words))
                .findFirst()
                .orElseThrow();
    }

    public Path shipped(String name) {
        return folder.resolve(name);
    }

    public Path write(String name, String kustomization) throws IOException {
        Path overlay = Files.createDirectories(folder.resolve(name));
        Files.writeString(overlay.resolve("kustomization.yaml"), kustomization);
        return overlay;
    }
}
