package io.thalweg.compatibility.rig;

import io.thalweg.system.chaos.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The jars of a Java program: a profile of {@code programs/pom.xml}, resolved once into {@code target/programs}. */
public final class Jars {
    private static final Path PROGRAMS = Path.of("programs/pom.xml");
    private static final Path ROOT_POM = Path.of("../../../pom.xml");

    private Jars() {}

    /** A property of the root pom. */
    public static String version(String property) {
        return inRootPom("<" + property + ">");
    }

    public static String classPath(String profile, String version) {
        return folder(profile, version) + "/*";
    }

    public static synchronized Path folder(String profile, String version) {
        Path folder = Path.of("target/programs", profile + "-" + version).toAbsolutePath();
        Path resolvedFrom = folder.resolve("resolved-from.xml");
        try {
            if (!Files.exists(resolvedFrom) || Files.mismatch(PROGRAMS, resolvedFrom) >= 0) {
                if (Files.exists(folder)) {
                    Folders.delete(folder);
                }
                resolve(profile, version, folder);
                Files.copy(PROGRAMS, resolvedFrom);
            }
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void resolve(String profile, String version, Path folder) {
        String plugin = inRootPom("maven-dependency-plugin</artifactId>\\s*<version>");
        Program maven = Program.of(System.getProperty("programs.maven", "mvn"), "-B", "-ntp", "-f", PROGRAMS)
                .with("-P" + profile, "-Dprogram.version=" + version)
                .with("-Dkafka-slf4j.version=" + version("kafka-slf4j.version"))
                .with("org.apache.maven.plugins:maven-dependency-plugin:" + plugin + ":copy-dependencies")
                .with("-DincludeScope=runtime", "-DoutputDirectory=" + folder);
        String repository = System.getProperty("programs.repository", "");
        if (!repository.isEmpty()) {
            maven.with("-Dmaven.repo.local=" + repository);
        }
        Path settings = Path.of(System.getProperty("programs.settings", ""));
        if (Files.isRegularFile(settings)) {
            maven.with("--settings", settings);
        }
        if ("offline=true".equals(System.getProperty("programs.network"))) {
            maven.with("--offline");
        }
        maven.run();
    }

    private static String inRootPom(String before) {
        Matcher found = Pattern.compile(before + "([^<]+)").matcher(Scratch.read(ROOT_POM));
        if (!found.find()) {
            throw new IllegalStateException("the root pom has no " + before);
        }
        return found.group(1);
    }
}
