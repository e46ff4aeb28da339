package io.thalweg.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PageSectionTest {
    @TempDir
    Path directory;

    @Test
    void shouldReplaceOnlyItsSectionWithItsSubsections() throws IOException {
        Path page = Files.writeString(
                directory.resolve("page.md"),
                "# Page\n\n## AB\n\nkept\n\n## A\n\nold\n\n### Sub\n\nold\n\n## B\n\nkept\n");

        PageSection.write(page, "## A\n\nnew\n\n");

        assertThat(page).hasContent("# Page\n\n## AB\n\nkept\n\n## A\n\nnew\n\n## B\n\nkept\n");
    }

    @Test
    void shouldCreateThePageAndAppendMissingSections() throws IOException {
        Path page = directory.resolve("page.md");

        PageSection.write(page, "## A\n\nold\n");
        PageSection.write(page, "## B\n\nold\n");
        PageSection.write(page, "## A\n\nnew\n");
        PageSection.write(page, "## B\n\nnew\n");

        assertThat(Files.readString(page)).isEqualTo("## A\n\nnew\n\n## B\n\nnew\n");
    }
}
