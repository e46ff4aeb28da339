package io.thalweg.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The build collects the manual of both packages in {@code target/manual}. */
final class PackagedLinksTest {

    @Test
    void shouldContainEveryFileThatTheManualLinksTo() throws IOException {
        Path manual = Path.of("target/manual");

        assertThat(manual.resolve("docs/operations/install.md")).exists();
        assertThat(ManualLinks.broken(manual))
                .as("links whose targets must be added to the execution 'manual' in deploy/package/pom.xml")
                .isEmpty();
    }

    @Test
    void shouldFindLinksThatLeaveThePackage(@TempDir Path root) throws IOException {
        Files.writeString(
                root.resolve("a.md"), "[1](a.md#top) [2](#top) [3](https://b.test) [4](b.md) [5](..) `[6](c)`");

        assertThat(ManualLinks.broken(root)).containsExactly("a.md -> b.md", "a.md -> ..");
    }
}
