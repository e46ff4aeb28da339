package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.storage.folder.DataFolder;
import io.thalweg.client.api.security.Profile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code cluster init}, {@code bundle} and {@code install}, on files only: no name is resolved, no host contacted. */
final class BundleCommandsTest {
    private static final String INIT = "cluster init --dir ~/c --set data.dir=~/host/data ";
    private static final String HOSTS = "b1.example b2.example b3.example";
    private static final String HERE = " --config-dir ~/host/etc --owner " + System.getProperty("user.name");

    private final Path home;
    private final Path etc;
    private final Shell shell;

    BundleCommandsTest(@TempDir Path home) {
        this.home = home;
        etc = home.resolve("host/etc");
        shell = new Shell(home);
    }

    @Test
    void shouldGiveEachBrokerItsOwnKafkaAddressesAndKeepThem() throws Exception {
        String init = INIT + HOSTS + " --kafka --set listener.kafka.lan.bind=0.0.0.0:9093 --kafka-listener ";
        String add = "cluster bundle --dir ~/c b4.example --add";
        shell.run(init + "k1.example:9094").ended(2, "must begin with a name");
        shell.run(init + "wan=k1.example:9094").ended(2, "3 in total");
        shell.run(init + "wan=k:1,k:2,k:1").ended(2, "k:1 is used twice");
        shell.run(INIT + HOSTS + " --set listener.kafka.wan.advertised=k:1").ended(2, "use --kafka-listener");

        shell.ok(init + "wan=k1.example:9094,k2.example:9094,k3.example:9094");
        shell.ok("cluster bundle --dir ~/c b2.example");
        install("c/b2.example.zip").ended(0, "installed");

        assertThat(written())
                .containsEntry("listener.kafka.lan.advertised", "b2.example:9093")
                .containsEntry("listener.kafka.wan.bind", "0.0.0.0:9094")
                .containsEntry("listener.kafka.wan.advertised", "k2.example:9094");
        shell.ok("cert check ~/host/etc/broker.crt --key ~/host/etc/broker.key --ca ~/c/ca.crt --host k2.example");
        shell.run(add).ended(2, "--kafka-listener wan=HOST:PORT");
        shell.run(add + " --kafka-listener wan=k3.example:9094").ended(2, "used twice");
        shell.ok(add + " --kafka-listener wan=k4.example:9094");
    }

    @Test
    void shouldInstallASecuredBrokerThatTheProfileReaches() throws Exception {
        shell.ok(INIT + HOSTS + " --kafka --racks a,b,c --set listener.client.bind=0.0.0.0:8400");

        install("c/b2.example.zip").ended(0, "broker 2 of cluster", "installed");

        assertThat(written())
                .containsEntry("broker.id", "2")
                .containsEntry("broker.rack", "b")
                .containsEntry("listener.client.advertised", "b2.example:8400")
                .containsEntry("listener.kafka.advertised", "b2.example:9092")
                .containsEntry(
                        "metadata.voters", "1@b1.example:7401:7402,2@b2.example:7401:7402,3@b3.example:7401:7402");
        ServerSettings settings = ServerSettings.load(etc.resolve("server.properties"), Map.of(), List.of());
        assertThat(settings.security().isSecured()).isTrue();
        shell.ok("cert check ~/host/etc/broker.crt --key ~/host/etc/broker.key --ca ~/c/ca.crt --host b2.example");
        shell.run("cert check ~/host/etc/broker.crt --host b1.example").ended(1, "does not cover");
        for (Path file : List.of(home.resolve(".thalweg/profiles/admin.properties"), etc.resolve("admin.properties"))) {
            Map<String, String> profile = Profile.read(file).values();
            assertThat(profile).containsEntry("bootstrap", "b1.example:8400,b2.example:8400,b3.example:8400");
            assertThat(Path.of(profile.getOrDefault("token.file", "")))
                    .hasSameTextualContentAs(etc.resolve("admin.secret"));
        }
        assertThat(home.resolve(".thalweg/profiles/current")).doesNotExist();
    }

    @Test
    void shouldNotInstallOrRenewWithoutAnAdvertisedName() throws IOException {
        shell.ok(INIT + HOSTS);
        install("c/b1.example.zip").ended(0);
        Files.writeString(
                etc.resolve("server.properties"),
                "listener.external.bind=0.0.0.0:7403\nlistener.external.advertised=out.example:443\n",
                StandardOpenOption.APPEND);
        Map<Path, String> before = files("host");

        install("c/b1.example.zip").ended(4, "--alt-name out.example");
        shell.ok("cluster bundle --dir ~/c b1.example");
        install("c/b1.example.zip --renew --drop-names").ended(4, "--alt-name out.example");
        assertThat(files("host")).isEqualTo(before);

        shell.ok("cluster bundle --dir ~/c b1.example --alt-name out.example");
        shell.ok("cluster bundle --dir ~/c b1.example");
        install("c/b1.example.zip --renew").ended(0, "renewed");
    }

    @Test
    void shouldDropANameOnlyOnRequest() throws IOException {
        shell.ok(INIT + "b1.example --alt-name bootstrap.example --set listener.external.bind=0.0.0.0:7403"
                + " --set listener.external.advertised=out.example:443");
        install("c/b1.example.zip").ended(0);
        Files.delete(home.resolve("c/cluster.names"));
        shell.ok("cluster bundle --dir ~/c b1.example");

        install("c/b1.example.zip --renew").ended(4, "does not cover bootstrap.example, which");
        install("c/b1.example.zip --renew --drop-names").ended(0, "renewed");
    }

    @Test
    void shouldKeepSecretsPrivateAndTheCaKeyOffTheHosts() throws IOException {
        shell.ok(INIT + HOSTS);
        install("c/b1.example.zip").ended(0);

        for (String file : List.of(
                "c/ca.key", "c/admin.secret", "c/b1.example.zip", "host/etc/broker.key", "host/etc/admin.secret")) {
            assertThat(shell.mode(file)).as(file).isEqualTo("rw-------");
        }
        assertThat(List.of(shell.mode("c"), shell.mode("host/data"))).containsOnly("rwx------");
        assertThat(shell.mode("host/etc/server.properties")).isEqualTo("rw-r--r--");
        assertThat(files("host").values()).isNotEmpty().doesNotContain(Files.readString(home.resolve("c/ca.key")));
    }

    @ParameterizedTest
    @CsvSource({"a, 1", "a b, 1", "a b c d, 3", "a b c d e, 5", "a b c d e f g, 5"})
    void shouldChooseAnOddNumberOfVoters(String hosts, int voters) throws SettingsException {
        shell.ok(INIT + hosts);
        install("c/a.zip").ended(0);

        assertThat(written().getOrDefault("metadata.voters", "").split(",", -1)).hasSize(voters);
    }

    @Test
    void shouldAcceptIpv6Addresses() throws SettingsException {
        shell.ok(INIT + "[2001:db8::1]");
        shell.ok("cluster bundle --dir ~/c 2001:db8::1");
        install("c/2001_db8__1.zip").ended(0);

        assertThat(written()).containsEntry("metadata.voters", "1@[2001:db8::1]:7401:7402");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a b A                              | 2 | listed twice
            a:7400                             | 2 | do not include a port
            root@a                             | 2 | not a DNS name
            *.example                          | 2 | wildcard
            0.0.0.0                            | 2 | wildcard
            a localhost c                      | 2 | cannot reach localhost
            a b c --racks x,y                  | 2 | one rack for each
            a --set tls.mode=optional          | 2 | cannot change tls.mode
            a --set tls.authorities=/x         | 2 | cannot change tls.ca
            a --set sesion.timeout=9s          | 4 | session.timeout
            a --set session.timeout=9h         | 4 | is not allowed
            a --set data.dir=data              | 4 | not an absolute path
            a --set listener.peer.bind=a:0     | 4 | fixed port
            a --save-as a/b                    | 2 | profile name
            """)
    void shouldWriteNothingForWrongArguments(String arguments, int exitCode, String message) {
        shell.run(INIT + arguments).ended(exitCode, message);

        assertThat(home).isEmptyDirectory();
    }

    @Test
    void shouldNeverOverwriteAClusterDirectoryOrAProfile() throws IOException {
        shell.ok(INIT + HOSTS);
        Map<Path, String> before = files("");

        shell.run(INIT + HOSTS + " --save-as other").ended(4, "FILE_EXISTS", "cluster bundle");
        shell.run("cluster init --dir ~/other " + HOSTS).ended(4, "FILE_EXISTS", "--save-as");

        assertThat(files("")).isEqualTo(before);
    }

    @Test
    void shouldInstallOnlyOnTheHostOfTheBundle() {
        shell.ok(INIT + "192.0.2.77");
        shell.ok("cluster init --dir ~/local --save-as local --set data.dir=~/host/data 127.0.0.1");

        shell.run("cluster install ~/c/192.0.2.77.zip" + HERE).ended(4, "WRONG_HOST", "for the host 192.0.2.77");
        assertThat(home.resolve("host")).doesNotExist();

        shell.ok("cluster install ~/local/127.0.0.1.zip" + HERE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --renew"})
    void shouldNeverReplaceTheIdentityOfABroker(String option) throws IOException {
        shell.ok(INIT + HOSTS);
        shell.ok("cluster init --dir ~/other --save-as other --set data.dir=~/host/data " + HOSTS);
        install("c/b1.example.zip").ended(0);
        Map<Path, String> before = files("host");

        install("other/b1.example.zip" + option).ended(4, "ALREADY_CONFIGURED", "cluster.id is");
        install("c/b2.example.zip" + option).ended(4, "ALREADY_CONFIGURED", "broker.id is 1 instead of 2");

        assertThat(files("host")).isEqualTo(before);
    }

    @Test
    void shouldRefuseTheDataDirectoryOfAnotherCluster() {
        shell.ok(INIT + HOSTS);
        UUID other = UUID.randomUUID();
        DataFolder.open(home.resolve("host/data"), other, 1, "boot", UUID::randomUUID)
                .closeCleanly();

        install("c/b1.example.zip").ended(4, "ALREADY_CONFIGURED", "belongs to cluster " + other);

        assertThat(etc).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"admin.secret", "broker.key", "broker.crt", "ca.crt"})
    void shouldNeverOverwriteASecretOrACertificate(String name) throws IOException {
        shell.ok(INIT + HOSTS);
        Files.writeString(Files.createDirectories(etc).resolve(name), "of another cluster");
        Map<Path, String> before = files("host");

        install("c/b1.example.zip").ended(4, "ALREADY_CONFIGURED", name);

        assertThat(files("host")).isEqualTo(before);
    }

    @Test
    void shouldKeepTheSettingsOfTheHostAndRefuseContradictions() throws Exception {
        shell.ok("cluster init --dir ~/c --set session.timeout=9s " + HOSTS);
        Path config = Files.createDirectories(etc).resolve("server.properties");
        String own = "data.dir = " + home.resolve("volume") + "\r\nbroker.rack = zürich\r\n";

        Files.writeString(config, own + "session.timeout = 8s\r\n", UTF_16);
        install("c/b1.example.zip").ended(4, "session.timeout is 8s instead of 9s");
        Files.writeString(config, own, UTF_16);
        install("c/b1.example.zip").ended(0);

        assertThat(written()).containsEntry("broker.rack", "zürich").containsEntry("session.timeout", "9s");
        assertThat(home.resolve("volume")).isDirectory();
    }

    @Test
    void shouldCompleteAnInterruptedInstallationAndThenChangeNothing() throws IOException {
        shell.ok(INIT + HOSTS + " --set session.timeout=9s");
        install("c/b1.example.zip").ended(0);
        Path config = etc.resolve("server.properties");
        Files.delete(etc.resolve("broker.crt"));
        Files.writeString(config, "data.dir = /var/lib/thalweg\n");

        install("c/b1.example.zip").ended(0, "installed");
        Files.writeString(config, Files.readString(config).replace("= 9s", "= 7s"));
        Map<Path, String> before = files("host");
        install("c/b1.example.zip").ended(0, "unchanged", "differ from the bundle in session.timeout");

        assertThat(files("host")).isEqualTo(before).containsKey(etc.resolve("broker.crt"));
    }

    @Test
    void shouldRenewOnlyTheKeyAndTheCertificate() throws IOException {
        shell.ok(INIT + HOSTS + " --expires 1d");
        install("c/b1.example.zip --renew").ended(4, "no certificate to renew");
        install("c/b1.example.zip").ended(0);
        Files.writeString(etc.resolve("admin.secret"), "rotated");
        Path kept = Files.copy(etc.resolve("ca.crt"), home.resolve("ca.crt"));
        shell.ok("cluster bundle --dir ~/c b1.example");

        Files.writeString(etc.resolve("ca.crt"), "another CA\n");
        install("c/b1.example.zip --renew").ended(4, "the CA of this bundle is not in");
        Files.writeString(etc.resolve("ca.crt"), Files.readString(kept));
        install("c/b1.example.zip --renew").ended(0, "renewed");

        shell.ok("cert check ~/host/etc/broker.crt --key ~/host/etc/broker.key --ca ~/ca.crt --min-validity 300d");
        assertThat(etc.resolve("admin.secret")).hasContent("rotated");
        assertThat(shell.mode("host/etc/broker.key")).isEqualTo("rw-------");
    }

    @Test
    void shouldNotReplaceACertificateWithAnExpiredOne() throws IOException {
        shell.ok(INIT + HOSTS);
        install("c/b1.example.zip").ended(0);
        Map<Path, String> before = files("host");
        shell.ok("cluster bundle --dir ~/c b1.example --expires 1s");
        Instant expired = Instant.now().plusSeconds(1);
        await().until(() -> Instant.now().isAfter(expired));

        install("c/b1.example.zip --renew").ended(4, "INVALID_BUNDLE", "is valid only from");

        assertThat(files("host")).isEqualTo(before);
    }

    @Test
    void shouldGiveAnAddedHostItsOwnId() throws SettingsException {
        shell.run("cluster bundle --dir ~/c b4.example").ended(3, "cluster init");
        shell.ok(INIT + HOSTS + " --racks a,b,c");
        String bundle = "cluster bundle --dir ~/c ";

        shell.run(bundle + "b4.example").ended(2, "use --add");
        shell.run(bundle + "b4.example --add").ended(2, "--rack");
        shell.run(bundle + "b4.example --add --rack a --id 2").ended(2, "b2.example is already broker 2");
        shell.run(bundle + "b3.example --add --rack a").ended(2, "b3.example is already broker 3");
        shell.ok(bundle + "b7.example --add --rack a --id 7");
        shell.ok(bundle + "b8.example --add --rack b");
        install("c/b8.example.zip").ended(0);

        assertThat(written()).containsEntry("broker.id", "8").containsEntry("broker.rack", "b");
        assertThat(written().get("metadata.voters")).doesNotContain("b8");
    }

    @Test
    void shouldRefuseWhatIsNoCompleteBundle() throws IOException {
        shell.ok(INIT + HOSTS);
        byte[] whole = Files.readAllBytes(home.resolve("c/b1.example.zip"));
        Files.write(home.resolve("truncated.zip"), Arrays.copyOf(whole, whole.length / 2));
        whole[100] ^= 1;
        Files.write(home.resolve("damaged.zip"), whole);
        try (var zip = new ZipOutputStream(Files.newOutputStream(home.resolve("other.zip")))) {
            zip.putNextEntry(new ZipEntry("../server.properties"));
        }

        for (String file : List.of("truncated.zip", "damaged.zip", "other.zip", "c/ca.crt")) {
            install(file).ended(4, "INVALID_BUNDLE");
        }
        install("missing.zip").ended(4, "no such file");
        install("c/b1.example.zip --start").ended(2, "--start cannot be combined");
        shell.run("cluster install ~/c/b1.example.zip --skip-host-check --config-dir ~/host --owner no-such-user")
                .ended(3, "system user no-such-user");

        assertThat(home.resolve("host")).doesNotExist();
    }

    private CommandRun install(String bundleAndOptions) {
        return shell.run("cluster install ~/" + bundleAndOptions + " --skip-host-check" + HERE);
    }

    private Map<String, String> written() throws SettingsException {
        return ServerSettings.writtenIn(etc.resolve("server.properties"), List.of());
    }

    private Map<Path, String> files(String directory) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(home.resolve(directory))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readString(file, ISO_8859_1));
            }
        }
        return contents;
    }
}
