package io.thalweg.benchmark.report;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** On what is measured. Works on Linux. */
public final class Machine {
    private static final Path PROCESSORS = Path.of("/proc/cpuinfo");
    private static final Path MEMORY = Path.of("/proc/meminfo");
    private static final Pattern VERSION = Pattern.compile("<(?:version|revision)>([0-9][^<]*)<");

    private Machine() {}

    /** Returns a sentence with the date, the commit, the hardware and the software. */
    public static String describe(Path home, Path javaHome, LocalDate date) throws IOException, InterruptedException {
        double gigabytes = Double.parseDouble(value(MEMORY, "MemTotal").replaceAll("[^0-9]", "")) * 1024 / 1e9;
        return String.format(
                Locale.ROOT,
                "Measured on %s with %s, %d CPUs (%s), %.0f GB of memory, Linux %s, Java %s.",
                date,
                build(home),
                Runtime.getRuntime().availableProcessors(),
                value(PROCESSORS, "model name"),
                gigabytes,
                System.getProperty("os.version"),
                jdk(javaHome));
    }

    /** Returns the version and commit of a checkout, such as "0.3.0 (commit 1a2b3c4d)". */
    public static String build(Path home) throws IOException, InterruptedException {
        Path pom = home.resolve("pom.xml");
        Matcher version = VERSION.matcher(Files.exists(pom) ? Files.readString(pom) : "");
        return (version.find() ? version.group(1) : "an unknown version") + " (commit " + commit(home) + ")";
    }

    /** Changed documents do not make a build dirty, because the measurements themselves rewrite them. */
    private static String commit(Path home) throws IOException, InterruptedException {
        String commit = git(home, "rev-parse", "--short=8", "HEAD");
        String changes = git(home, "status", "--porcelain", "--untracked-files=no", "--", ".", ":!docs", ":!*.md");
        return commit.isEmpty() ? "unknown" : commit + (changes.isEmpty() ? "" : "-dirty");
    }

    private static String git(Path home, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("git", "-C", home.toString()));
        command.addAll(List.of(arguments));
        Process git = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return git.waitFor() == 0 ? output : "";
    }

    /** The version of a JDK as its folder tells. */
    public static String jdk(Path javaHome) throws IOException {
        String version = "JAVA_VERSION=\"";
        try (Stream<String> lines = Files.lines(javaHome.resolve("release"))) {
            return lines.filter(line -> line.startsWith(version))
                    .map(line -> line.substring(version.length(), line.length() - 1))
                    .findFirst()
                    .orElse("unknown");
        }
    }

    private static String value(Path file, String name) throws IOException {
        try (Stream<String> lines = Files.lines(file)) {
            return lines.filter(line -> line.startsWith(name))
                    .map(line -> line.substring(line.indexOf(':') + 1).strip())
                    .findFirst()
                    .orElse("unknown");
        }
    }
}
