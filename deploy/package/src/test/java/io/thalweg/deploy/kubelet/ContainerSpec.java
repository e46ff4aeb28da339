package io.thalweg.deploy.kubelet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What a process finds around it.
 *
 * @param build a built checkout, whose launcher and jars lie where the image has them
 * @param names a folder of {@link ClusterDns}
 * @param user as UID:GID
 */
record ContainerSpec(
        Path build,
        PodNetwork.Sandbox sandbox,
        Path names,
        String user,
        List<Mount> mounts,
        Map<String, String> environment) {
    static final String LAUNCHER = "/opt/thalweg/deploy/bin/thalweg";
    static final String JAVA_HOME = System.getProperty("java.home");

    record Mount(Path source, String target, boolean readOnly) {}

    ProcessBuilder command(String program, List<String> arguments) throws IOException {
        List<String> words = new ArrayList<>(List.of(
                "nsenter",
                "--net=/run/netns/" + sandbox.namespace(),
                "unshare",
                "--mount",
                "--uts",
                "--pid",
                "--fork",
                "bash",
                "src/test/resources/kubelet/container.sh",
                Files.createDirectories(names.resolveSibling("empty.root")).toString(),
                user));
        List<Mount> all = new ArrayList<>(mounts);
        all.add(new Mount(Path.of(JAVA_HOME), JAVA_HOME, true));
        all.add(new Mount(build.resolve("deploy"), "/opt/thalweg/deploy", true));
        all.add(new Mount(build.resolve("client-sdk/cli/target/thalweg/lib"), "/app/libs", true));
        all.add(new Mount(names, "/etc/names", true));
        all.forEach(mount ->
                words.addAll(List.of(mount.source().toString(), mount.target(), mount.readOnly() ? "ro" : "rw")));
        words.addAll(List.of("--", "PATH=/usr/bin:/bin", "JAVA_HOME=" + JAVA_HOME, "THALWEG_CLASSPATH=/app/libs/*"));
        // These processes live for minutes, and the optimizing compiler would take most of a small machine.
        words.add("JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1");
        environment.forEach((name, value) -> words.add(name + "=" + value));
        words.add(program);
        words.addAll(arguments);
        return new ProcessBuilder(words);
    }
}
