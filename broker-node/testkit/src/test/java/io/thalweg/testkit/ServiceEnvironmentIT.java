package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.admin.NewTopic;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the client, with TLS and a token, in the kinds of JVM that services have. Maven supplies the shaded jar. */
final class ServiceEnvironmentIT {
    @RegisterExtension
    static final ThalwegExtension THALWEG = ThalwegExtension.of(
            ThalwegCluster.builder().brokers(1).user(NewUser.named("service").superUser(true)),
            NewTopic.named("first").partitions(1),
            NewTopic.named("second").partitions(1),
            NewTopic.named("orders").partitions(1),
            NewTopic.named("denied").partitions(1));

    @Test
    void shouldReleaseTheClassLoaderOfEachDeployment(ThalwegCluster cluster, @TempDir Path folder) throws Exception {
        String profile = cluster.profile("service").toString();

        List<String> options = List.of("-Djava.io.tmpdir=" + folder, "--enable-native-access=ALL-UNNAMED");

        String output = host(folder, options, "exchange", profile, "first", "second");

        assertThat(output).contains("0 class loaders remain").doesNotContain("WARNING:");
    }

    @Test
    void shouldUseEveryCodecWithoutATemporaryDirectory(ThalwegCluster cluster, @TempDir Path folder) throws Exception {
        Path unusable = Files.createFile(folder.resolve("file")).resolve("tmp");

        exchangeInEveryCodec(cluster, folder, "-Djava.io.tmpdir=" + unusable, "orders");
    }

    @Test
    void shouldUseEveryCodecWithNativeAccessDenied(ThalwegCluster cluster, @TempDir Path folder) throws Exception {
        exchangeInEveryCodec(cluster, folder, "--illegal-native-access=deny", "denied");
    }

    /** The service reads what the native libraries wrote, and they read what it writes. */
    private static void exchangeInEveryCodec(ThalwegCluster cluster, Path folder, String option, String topic)
            throws Exception {
        int records = (int) HostedService.send(cluster.client(), topic) + 1;

        host(folder, List.of(option), "exchange", cluster.profile("service").toString(), topic);

        HostedService.poll(cluster.client(), topic, 2 * records - 1);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldFollowANameAlthoughTheJvmCachesItForever(@TempDir Path folder) throws Exception {
        String hosts = folder.resolve("hosts").toString();
        List<String> options = List.of("-Djdk.net.hosts.file=" + hosts, "-Dsun.net.inetaddr.ttl=-1");

        assertThat(host(folder, options, "followName", hosts, "pod-0.test")).contains("followed");
    }

    /** Runs a {@link ServiceHost}, requires it to succeed, and returns its output. */
    private static String host(Path folder, List<String> options, String... arguments) throws Exception {
        // An application has neither the test's logging backend nor, by default, BoringSSL.
        String libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !new File(entry).getName().matches(".*(logback|tcnative|boringssl).*"))
                .collect(Collectors.joining(File.pathSeparator));
        Path hostClasses = Path.of(ServiceHost.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:SoftRefLRUPolicyMSPerMB=0"));
        command.addAll(options);
        command.addAll(List.of("-cp", hostClasses.toString(), ServiceHost.class.getName(), libraries));
        command.addAll(List.of(arguments));
        Path log = folder.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            process.waitFor(4, TimeUnit.MINUTES);
        } finally {
            process.destroyForcibly().waitFor();
        }
        String output = Files.readString(log);
        assertThat(process.exitValue()).as(output).isZero();
        return output;
    }
}
