package io.thalweg.broker.storage.folder;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class FlatJsonTest {
    /** As released brokers write it. */
    private static final String MARKER = """
            {
              "state": "IN_USE",
              "boot": "fixture",
              "storage": "b4b58298-0458-4839-ac10-dc859569b1d0",
              "epoch": 169,
              "debt": "CLEAN",
              "sum": "f144fafb"
            }
            """;

    @Test
    void shouldWriteTheBytesOfAReleasedFile() {
        assertThat(MarkerJson.read(MARKER))
                .isNotNull()
                .extracting(MarkerJson::write)
                .isEqualTo(MARKER);
    }

    @Test
    void shouldIgnoreWhiteSpaceInTheChecksum() {
        assertThat(FlatJson.readSealed(MARKER.replace("\n", "\r\n\t")))
                .isNotEmpty()
                .isEqualTo(FlatJson.readSealed(MARKER));
        assertThat(FlatJson.readSealed(MARKER.replace("epoch", "epocH"))).isEmpty();
    }

    @Test
    void shouldFindTheFormatBehindNestedFieldsOfANewerVersion() {
        assertThat(FlatJson.readSealed("{\"disks\": [{\"format\": 1}], \"format\": 99}"))
                .containsAllEntriesOf(Map.of("format", "99"));
    }
}
