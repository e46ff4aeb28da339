package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.client.ThalwegClient;
import java.io.IOException;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is in the jars that applications get. That they work is shown by the other tests here, which run on them. */
final class ShadedJarsIT {
    private static final String SHADED = "io/thalweg/shaded/";
    private static final Pattern OWN_CLASS = Pattern.compile("io/thalweg/(?!shaded/(?!stream/|codec/)).*\\.class");
    private static final Pattern SHADED_TYPE = Pattern.compile(SHADED + "(?!com/google/errorprone)[\\w/$-]+");
    private static final Pattern LIBRARY = Pattern.compile(SHADED + "((?:com/google|com|io|org)/\\w+)/");

    @ParameterizedTest
    @ValueSource(classes = {ThalwegClient.class, ThalwegCluster.class})
    void shouldHoldNothingUnderANameOfOthers(Class<?> member) throws Exception {
        try (ZipFile jar = new ZipFile(jarOf(member).toFile())) {
            assertThat(files(jar))
                    .filteredOn(name -> name.endsWith(".class") || !name.startsWith("META-INF/"))
                    .filteredOn(name -> !name.startsWith("io/thalweg/"))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {ThalwegClient.class, ThalwegCluster.class})
    void shouldFindEachShadedClassThatOurCodeNames(Class<?> member) throws Exception {
        Set<String> named = new TreeSet<>();
        try (ZipFile jar = new ZipFile(jarOf(member).toFile())) {
            for (String name :
                    files(jar).stream().filter(OWN_CLASS.asMatchPredicate()).toList()) {
                SHADED_TYPE.matcher(text(jar, name)).results().forEach(type -> named.add(type.group()));
            }
        }

        assertThat(named)
                .isNotEmpty()
                .filteredOn(type -> member.getResource("/" + type + ".class") == null)
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(classes = {ThalwegClient.class, ThalwegCluster.class})
    void shouldGiveNoticeOfEachLibraryInside(Class<?> member) throws Exception {
        try (ZipFile jar = new ZipFile(jarOf(member).toFile())) {
            List<String> libraries = files(jar).stream()
                    .flatMap(name -> LIBRARY.matcher(name).results())
                    .map(library -> library.group(1).replace('/', '.'))
                    .distinct()
                    .toList();

            assertThat(text(jar, "META-INF/NOTICE")).contains(libraries);
            assertThat(text(jar, "META-INF/LICENSE")).contains("Apache License");
        }
    }

    /** A fat jar keeps only one file of each name, unless its build merges them. */
    @Test
    void shouldShareNoServiceFileWithTheLibrariesOfAnApplication() throws Exception {
        try (ZipFile jar = new ZipFile(jarOf(ThalwegClient.class).toFile())) {
            assertThat(files(jar))
                    .filteredOn(name -> name.startsWith("META-INF/services/"))
                    .isNotEmpty()
                    .allMatch(name -> name.startsWith("META-INF/services/io.thalweg."));
        }
    }

    @Test
    void shouldResolveTogetherAsModules() throws Exception {
        ModuleFinder jars = ModuleFinder.of(jarOf(ThalwegClient.class), jarOf(ThalwegCluster.class));

        Configuration resolved = ModuleLayer.boot()
                .configuration()
                .resolve(jars, ModuleFinder.of(), Set.of("io.thalweg.client", "io.thalweg.testkit"));

        assertThat(resolved.modules()).hasSize(2);
    }

    @Test
    void shouldLoadBoringSslUnderItsShadedName() throws Exception {
        jarOf(ThalwegClient.class);

        Class<?> openSsl = Class.forName("io.thalweg.shaded.io.netty.handler.ssl.OpenSsl");

        assertThat(openSsl.getMethod("unavailabilityCause").invoke(null)).isNull();
    }

    private static Path jarOf(Class<?> member) throws URISyntaxException {
        Path source = Path.of(
                member.getProtectionDomain().getCodeSource().getLocation().toURI());
        assumeTrue(Files.isRegularFile(source), "needs the jars of `mvn verify`");
        return source;
    }

    private static List<String> files(ZipFile jar) {
        return jar.stream()
                .filter(entry -> !entry.isDirectory())
                .map(ZipEntry::getName)
                .toList();
    }

    private static String text(ZipFile jar, String name) throws IOException {
        return new String(jar.getInputStream(jar.getEntry(name)).readAllBytes(), StandardCharsets.ISO_8859_1);
    }
}
