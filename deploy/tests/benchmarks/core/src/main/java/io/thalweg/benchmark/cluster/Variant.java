package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.load.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A build of Thalweg with its settings.
 *
 * @param build a checkout with a built distribution, which also provides the clients, or null for this checkout
 * @param settings of the brokers
 * @param jvmOptions of the brokers
 */
public record Variant(@Nullable Path build, Map<String, String> settings, List<String> jvmOptions) {
    /** This checkout with its defaults. */
    public static final Variant DEFAULT = new Variant(null, Map.of(), List.of());

    static final String NODE_LOAD = "deploy/benchmark/node";

    private static final String LIBRARIES = "cli/target/thalweg/lib";
    private static final Pattern CLI_JAR = Pattern.compile(".*thalweg-cli-([0-9].*)\\.jar");

    public static Variant release(Path build) {
        return new Variant(build.toAbsolutePath(), Map.of(), List.of());
    }

    /**
     * Parses words that are separated by spaces. A word is a JVM option if it starts with a hyphen, a broker setting if
     * it contains an equals sign, and otherwise the directory of the build.
     *
     * @param home the build to use if the text names none
     * @throws IllegalArgumentException if the text names two builds, or the build has no distribution
     */
    public static Variant parse(String text, Path home) {
        List<Path> builds = new ArrayList<>();
        Map<String, String> settings = new LinkedHashMap<>();
        List<String> jvmOptions = new ArrayList<>();
        for (String word : text.strip().split(" +", -1)) {
            int equals = word.indexOf('=');
            if (word.startsWith("-")) {
                jvmOptions.add(word);
            } else if (equals > 0) {
                settings.put(word.substring(0, equals), word.substring(equals + 1));
            } else if (!word.isEmpty()) {
                builds.add(Path.of(word));
            }
        }
        if (builds.size() > 1) {
            throw new IllegalArgumentException("'" + text + "' names more than one directory: " + builds);
        }
        Path build = (builds.isEmpty() ? home : builds.get(0)).toAbsolutePath().normalize();
        if (!Files.isDirectory(libraries(build))) {
            throw new IllegalArgumentException(
                    libraries(build) + " does not exist; run mvn -DskipTests package in " + build);
        }
        return new Variant(build, settings, jvmOptions);
    }

    /** In 0.6.0, the command line is below client-sdk. */
    private static Path libraries(Path build) {
        return build.resolve(Files.isDirectory(build.resolve("deploy/cli")) ? "deploy" : "client-sdk")
                .resolve(LIBRARIES);
    }

    /** Returns the version of another build, which is part of the names of its jars. */
    Optional<String> version() {
        if (build == null) {
            return Optional.empty();
        }
        try (Stream<Path> jars = Files.list(libraries(build))) {
            return jars.map(jar -> CLI_JAR.matcher(String.valueOf(jar.getFileName())))
                    .filter(Matcher::matches)
                    .map(name -> name.group(1))
                    .findFirst();
        } catch (IOException e) {
            throw new IllegalArgumentException(build + " has no built distribution", e);
        }
    }

    Path launcher(Site site) {
        return (build == null ? site.home() : build).resolve("deploy/bin/thalweg");
    }

    Programs programs(Site site, String otherBootstrap) {
        Path script = site.home().resolve(NODE_LOAD).resolve("load.js");
        return new Programs(Programs.THALWEG, build == null ? site.home() : build, script, otherBootstrap);
    }

    String loadClassPath(Site site) {
        Path target = site.modules().resolve("benchmarks/core/target");
        String client = build != null ? libraries(build) + "/*:" : "";
        return target.resolve("classes") + ":" + client + target.resolve("lib") + "/*";
    }
}
