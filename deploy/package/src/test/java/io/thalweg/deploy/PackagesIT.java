package io.thalweg.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.harness.ReleaseOnly;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What {@code mvn -Pdist package} leaves, unpacked far from the checkout. */
@Timeout(600)
@ReleaseOnly("only a release builds the packages")
final class PackagesIT {
    private static final String ARCHIVE = "\"$(ls -t \"$TARGET\"/thalweg-[0-9]*.tar.gz | head -n 1)\"";
    private static final String SDK = "\"$(ls -t \"$TARGET\"/thalweg-sdk-*.tar.gz | head -n 1)\"";
    private static final String IMAGE = "\"$(ls -t \"$TARGET\"/thalweg-*-image.tar | head -n 1)\"";
    private static final String AMD64 = "amd64|x86_64|linux64";
    private static final String ARM64 = "arm64|aarch_?64";

    @TempDir
    private static Path folder;

    @BeforeAll
    static void unpack() throws Exception {
        assumeTrue(Boolean.getBoolean("packages.built"), "needs the packages that -Pdist builds");
        assumeTrue(isInstalled("tar") && isInstalled("gzip"), "tar and gzip are installed");
        bash("mkdir 'some where' bin; tar -xzf " + ARCHIVE + " -C 'some where' --strip-components 1");
        bash("ln -s '../some where/bin/thalweg' bin/thalweg");
    }

    @Test
    void shouldTellVersionAndCommit() throws Exception {
        Path commitFile = Path.of("../../deploy/cli/target/classes/io/thalweg/cli/commit");
        String commit = Files.exists(commitFile) ? Files.readString(commitFile).strip() : "";

        assertThat(bash("thalweg --version"))
                .containsPattern("^thalweg \\d+\\.\\d+\\.\\d+")
                .contains(commit);
    }

    @Test
    void shouldResolveEveryLinkOfTheManualInTheArchive() throws Exception {
        assertThat(folder.resolve("some where/docs/README.md")).exists();
        assertThat(ManualLinks.broken(folder.resolve("some where"))).isEmpty();
    }

    @Test
    void shouldListTheBundledLibrariesAndTheirLicensesInEveryPackage() throws Exception {
        assumeTrue(isInstalled("dpkg-deb"), "dpkg is installed");
        String layer = inImage("manifest.json").at("/0/Layers/1").stringValue();
        String deb = "dpkg-deb --fsys-tarfile \"$(ls -t \"$TARGET\"/thalweg_*.deb | head -n 1)\"";

        for (String file : List.of("bom.cdx.json", "THIRD-PARTY.txt")) {
            assertThat(Files.readString(folder.resolve("some where/" + file)))
                    .contains("rocksdbjni-", "pkg:npm/preact@", "pkg:maven/io.dropwizard.metrics/metrics-core@")
                    .isEqualTo(bash(deb + " | tar -xO ./usr/share/doc/thalweg/" + file))
                    .isEqualTo(bash("tar -xOf " + IMAGE + " " + layer + " | tar -xO usr/share/doc/thalweg/" + file));
        }
        assertThat(Files.readString(folder.resolve("some where/THIRD-PARTY.txt")))
                .contains("Luben Karavelov", "The Go Authors", "The LevelDB Authors");
    }

    @Test
    void shouldFindTheSameJarsAndLicensesOfflineAsTheCycloneDxPlugin() {
        assumeFalse("offline=true".equals(System.getProperty("packages.network")), "Maven skips the plugin offline");

        assertThat(licensesByJar("target/offline-bom.json"))
                .isNotEmpty()
                .containsExactlyInAnyOrderEntriesOf(licensesByJar("../../deploy/cli/target/bom.json"));
    }

    private static Map<String, List<String>> licensesByJar(String bom) {
        return JsonMapper.shared()
                .readTree(Path.of(bom))
                .get("components")
                .valueStream()
                .collect(Collectors.toMap(
                        jar -> jar.get("purl").asString(),
                        jar -> jar.get("licenses")
                                .valueStream()
                                .map(PackagesIT::describeLicense)
                                .toList()));
    }

    private static String describeLicense(JsonNode choice) {
        return Stream.of("/expression", "/license/id", "/license/name", "/license/text/content")
                .map(field -> choice.at(field).asString(""))
                .collect(Collectors.joining(" "));
    }

    @Test
    void shouldRunALocalClusterInTheHomeOfTheUser() throws Exception {
        String said = bash("""
                trap 'thalweg local down' EXIT
                thalweg local up --brokers 1 --base-port 0
                thalweg server --check --config ~/.local/state/thalweg/local/broker-1/broker.properties
                export THALWEG_BOOTSTRAP=$(thalweg local status --output json | sed -n 's/.*"client":"\\([^"]*\\).*/\\1/p')
                thalweg topic create orders
                for codec in lz4 snappy zstd; do printf "$codec%0500d" 0 | thalweg produce orders --compression $codec; done
                thalweg consume orders --from earliest --until-end --format '%v%n'
                """);

        assertThat(said).contains("broker 1 is ready", "which is running", "problems: 0");
        assertThat(said).contains("lz4000", "snappy000", "zstd000").doesNotContain("WARNING:");
    }

    @Test
    void shouldUseTheClassArchiveThatIsMadeWhereItIsInstalled() throws Exception {
        bash("cp -R 'some where' 'else where'");
        String launcher = "'else where/bin/thalweg'";
        String source = "THALWEG_JAVA_OPTS=-Xlog:class+load " + launcher + " --version | grep ' io.thalweg.cli.Main '";
        assertThat(bash(source)).doesNotContain("shared objects file");

        bash(launcher + " archive-classes");

        assertThat(bash(source)).contains("shared objects file");
        bash("rm -f 'else where/classes.jsa'; " + launcher + " archive-classes --user");
        assertThat(bash(source)).contains("shared objects file");
    }

    @Test
    void shouldHaveADebianPackageWhoseUnitAsksForSettingsAndIsNotRestarted() throws Exception {
        assumeTrue(isInstalled("dpkg-deb"), "dpkg is installed");
        bash("dpkg-deb --raw-extract \"$(ls -t \"$TARGET\"/thalweg_*.deb | head -n 1)\" root");
        Properties unit = new Properties();
        unit.load(new StringReader(Files.readString(folder.resolve("root/lib/systemd/system/thalweg.service"))));

        String said = bash((" " + unit.getProperty("ExecStart")).replace(" /", " root/") + " || echo exit $?");

        assertThat(said).contains("cluster.id", "exit 2");
        assertThat(unit).containsEntry("RestartPreventExitStatus", "2 4").containsEntry("LimitNOFILE", "100000");
        assertThat(Files.readAllLines(folder.resolve("root/DEBIAN/conffiles")))
                .contains("/etc/thalweg/server.properties", "/etc/default/thalweg");
        assertThat(folder.resolve("root/usr/share/doc/thalweg/docs/README.md")).exists();
        assertThat(ManualLinks.broken(folder.resolve("root/usr/share/doc/thalweg")))
                .isEmpty();
    }

    @Test
    void shouldHaveOnlyTheNativeLibrariesForLinuxAndMacOsInTheArchive() throws Exception {
        assertThat(nativeLibraries("some where/lib"))
                .containsExactlyInAnyOrderElementsOf(libraries(AMD64 + "|" + ARM64, "android|freebsd|sunos|\\.dll"))
                .contains(
                        "librocksdbjni-osx-arm64.jnilib",
                        "librocksdbjni-osx-x86_64.jnilib",
                        "librocksdbjni-linux-aarch64.so",
                        "librocksdbjni-linux64-musl.so");
    }

    @Test
    void shouldAddTheSdkWithSourcesAndJavadocToTheDirectoryOfTheArchive() throws Exception {
        String top = bash("tar -tzf " + ARCHIVE + " | cut -d/ -f1 | uniq").strip();
        List<String> files = bash("tar -tzf " + SDK + " | grep -v '/$'").lines().toList();

        assertThat(folder.resolve("some where/sdk")).doesNotExist();
        assertThat(files)
                .allMatch(file -> file.startsWith(top + "/sdk/"))
                .contains(top + "/sdk/LICENSE", top + "/sdk/THIRD-PARTY.txt");
        for (String artifact : List.of("client", "serde-jackson2", "spring-boot-starter", "testkit")) {
            assertThat(files)
                    .anyMatch(file -> file.matches(".*/thalweg-" + artifact + "-[^/]*-sources\\.jar"))
                    .anyMatch(file -> file.matches(".*/thalweg-" + artifact + "-[^/]*-javadoc\\.jar"));
        }
    }

    @Test
    void shouldHaveOnlyTheNativeLibrariesForAmd64AndArm64InTheDebianPackage() throws Exception {
        assumeTrue(isInstalled("dpkg-deb"), "dpkg is installed");
        bash("dpkg-deb --extract \"$(ls -t \"$TARGET\"/thalweg_*.deb | head -n 1)\" installed");

        assertThat(nativeLibraries("installed/usr/share/thalweg/lib"))
                .containsExactlyInAnyOrderElementsOf(linuxLibraries(AMD64 + "|" + ARM64))
                .contains("librocksdbjni-linux64.so", "librocksdbjni-linux-aarch64.so");
    }

    @Test
    void shouldHaveOnlyTheNativeLibrariesOfItsArchitectureInTheImage() throws Exception {
        boolean amd64 = inImage("config.json").get("architecture").stringValue().equals("amd64");
        bash("mkdir layer; tar -xOf " + IMAGE + " thalweg.tar | tar -x -C layer");

        assertThat(nativeLibraries("layer/app/libs"))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(linuxLibraries(amd64 ? AMD64 : ARM64));
    }

    @Test
    void shouldHaveTheImageThatTheManifestsNameAndThatJibWouldMake() throws Exception {
        JsonNode config = inImage("config.json").get("config");
        String version = config.at("/Labels/org.opencontainers.image.version").stringValue();

        assertThat(inImage("manifest.json").at("/0/RepoTags/0").stringValue()).isEqualTo("thalweg/thalweg:" + version);
        assertThat(Files.readString(Path.of("../../deploy/kubernetes/base/kustomization.yaml")))
                .contains("newTag: " + version + "\n");
        assertThat(Files.readString(Path.of("pom.xml")))
                .contains("<user>" + config.get("User").stringValue() + "<")
                .contains("<entrypoint>" + config.at("/Entrypoint/0").stringValue() + "<");
    }

    @Test
    void shouldRunABrokerWithNothingButTheFilesOfTheImage() throws Exception {
        JsonNode config = inImage("config.json").get("config");
        String isolated = "unshare --net --pid --fork --mount-proc";
        assumeTrue(bash(isolated + " ip link set lo up || echo no").isEmpty(), "needs root and ip");
        for (JsonNode layer : inImage("manifest.json").at("/0/Layers")) {
            bash("mkdir -p image; tar -xOf " + IMAGE + " " + layer.stringValue() + " | tar -x -C image");
        }
        Files.writeString(folder.resolve("image/etc/hosts"), "127.0.0.1 localhost " + bash("uname -n"));
        Files.createSymbolicLink(folder.resolve("image/dev/fd"), Path.of("/proc/self/fd"));
        Files.writeString(folder.resolve("image/try"), """
                thalweg server --dev >/tmp/server.log 2>&1 &
                until grep -q 'Data directory' /tmp/server.log || ! kill -0 $! || [ $SECONDS -gt 120 ]; do sleep 0.2; done
                cat /tmp/server.log
                thalweg topic create orders
                for codec in lz4 snappy zstd; do echo "by $codec" | thalweg produce orders --compression $codec; done
                thalweg consume orders --until-end --format '→ %v%n'
                """);
        String environment =
                config.get("Env").valueStream().map(JsonNode::toString).collect(Collectors.joining(" "));

        String said = bash("""
                %s=image/proc bash -ec '
                  ip link set lo up
                  for device in null random urandom; do touch image/dev/$device; mount --bind {,image}/dev/$device; done
                  mount --rbind image image
                  chroot --userspec=%s image env -i %s bash -e /try'
                """.formatted(isolated, config.get("User").stringValue(), environment));

        assertThat(said).contains("→ by lz4", "→ by snappy", "→ by zstd", "Kafka clients:   127.0.0.1:9092");
    }

    private static List<String> linuxLibraries(String architectures) throws IOException {
        return libraries(architectures, "musl|android|freebsd|sunos|\\.(dll|dylib|jnilib)");
    }

    /** Selects from the original jars by name, whereas the build reads the header of each library. */
    private static List<String> libraries(String architectures, String excluded) throws IOException {
        return nativeLibraries(
                        Path.of("../cli/target/thalweg/lib").toAbsolutePath().toString())
                .stream()
                .filter(name -> name.matches("(?i).*(" + architectures + ").*"))
                .filter(name -> !name.matches("(?i).*(" + excluded + ").*"))
                .toList();
    }

    private static List<String> nativeLibraries(String directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(folder.resolve(directory), "*.jar")) {
            for (Path jar : jars) {
                try (var zip = new ZipFile(jar.toFile())) {
                    zip.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.matches(".*\\.(so|a|dll|dylib|jnilib)"))
                            .forEach(names::add);
                }
            }
        }
        return names;
    }

    private static JsonNode inImage(String file) throws Exception {
        assumeTrue(bash("ls " + IMAGE + " >/dev/null || true").isEmpty(), "this machine can make an image");
        return JsonMapper.shared().readTree(bash("tar -xOf " + IMAGE + " " + file));
    }

    private static boolean isInstalled(String program) throws Exception {
        return !bash("command -v " + program + " || true").isEmpty();
    }

    /** Runs lines that must succeed, for a user whose home is the folder. */
    private static String bash(String lines) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("bash", "-ec", lines)
                .directory(folder.toFile())
                .redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("THALWEG_") || name.startsWith("XDG_"));
        environment.put("HOME", folder.toString());
        environment.put("THALWEG_AUTO_ARCHIVE", "false");
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("TARGET", Path.of("target").toAbsolutePath().toString());
        environment.put("PATH", folder.resolve("bin") + File.pathSeparator + System.getenv("PATH"));
        Process process = builder.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said;
    }
}
