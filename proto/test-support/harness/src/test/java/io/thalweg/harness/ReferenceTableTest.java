package io.thalweg.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReferenceTableTest {

    @Test
    void shouldRejectAStaleTableUntilItIsRewritten(@TempDir Path directory) throws IOException {
        String text = "<!-- generated: a -->\n<!-- end -->\n<!-- generated: b -->\n%s<!-- end -->\nProse.\n";
        Path page = Files.writeString(directory.resolve("page.md"), text.replace("%s", "| old |\n"));
        var table = new ReferenceTable(page, "b", List.of("Name"));
        List<List<String>> rows = List.of(List.of("x|y"));

        assertThatThrownBy(() -> table.update(rows, false))
                .hasMessageContainingAll("- | old |", "+ | x\\|y |", "-Dthalweg.docs.write=true");
        table.update(rows, true);
        table.update(rows, false);

        assertThat(page).hasContent(text.replace("%s", "\n| Name |\n|---|\n| x\\|y |\n\n"));
        assertThatThrownBy(() -> new ReferenceTable(page, "c", List.of()).update(rows, true))
                .hasMessageContaining("lacks the markers");
    }
}
