package io.thalweg.broker.storage.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.log.StorageFault;
import io.thalweg.metadata.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** This version, and a later one that adds two levels with a format each, use the same directory. */
final class DirectoryFormatsTest {
    private static final int LEVEL = FeatureLevel.SUPPORTED;
    private static final int FORMAT = FolderIdentity.FORMAT;
    private static final DirectoryFormats LATER = new DirectoryFormats(LEVEL + 2);
    private static final UUID STORAGE = new UUID(7, 7);

    private final Path directory;

    DirectoryFormatsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAllowARollbackUntilTheLevelIsFinalized(boolean joinsEmpty) throws IOException {
        if (!joinsEmpty) {
            open(DirectoryFormats.SUPPORTED).closeCleanly();
        }
        try (DataFolder folder = open(LATER)) {
            folder.beforeOpeningStore();
            folder.registered(1);
            folder.beforeUsingLevel(LEVEL);
            folder.beforeStoreWrite();
        }

        assertFormat(FORMAT);
        open(DirectoryFormats.SUPPORTED).close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldKeepTheFormatOfTheHighestFinalizedLevel(int levels) throws IOException {
        try (DataFolder folder = open(LATER)) {
            folder.beforeUsingLevel(LEVEL + levels);
            assertFormat(FORMAT + levels);
        }
        try (DataFolder folder = open(LATER)) {
            folder.beforeUsingLevel(LEVEL);
            folder.beforeStoreWrite();
            assertThat(folder.storageId()).isEqualTo(STORAGE);
        }

        assertFormat(FORMAT + levels);
        assertThatThrownBy(() -> open(DirectoryFormats.SUPPORTED))
                .hasMessageContaining("has format " + (FORMAT + levels));
    }

    @ParameterizedTest
    @ValueSource(strings = {"node.copy.json.new", "node.json.new"})
    void shouldKeepTheOldFormatIfMarkingIsInterrupted(String unwritable) throws IOException {
        try (DataFolder folder = open(LATER)) {
            folder.beforeUsingLevel(LEVEL);
            Path obstacle = Files.createDirectory(directory.resolve(unwritable));
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> folder.beforeUsingLevel(LEVEL + 1)).isInstanceOf(StorageFault.class);
            }
            Files.delete(obstacle);
        }

        open(DirectoryFormats.SUPPORTED).close();
        assertFormat(FORMAT);
    }

    @Test
    void shouldIntroduceAFormatOnlyWithAnUnreleasedLevel() throws IOException {
        List<String[]> releases = Files.readAllLines(Path.of("../deploy/compatibility/releases.txt")).stream()
                .dropWhile(line -> !line.startsWith("0.4.0 "))
                .map(line -> line.split(" "))
                .toList();

        assertThat(releases)
                .isNotEmpty()
                .allSatisfy(release -> assertThat(Integer.parseInt(release[2]))
                        .as("format of %s", release[0])
                        .isEqualTo(DirectoryFormats.SUPPORTED.at(Integer.parseInt(release[3])))
                        .isGreaterThanOrEqualTo(DirectoryFormats.BASE));
        assertThat(DirectoryFormats.SUPPORTED.at(LEVEL)).isEqualTo(FORMAT);
        assertThat(DirectoryFormats.SUPPORTED.newestLevel()).isEqualTo(LEVEL);
    }

    @Test
    void shouldGuardLevel5AgainstTheOlderReleaseOfItsFormat() throws IOException {
        try (DataFolder folder = open(LATER)) {
            folder.beforeUsingLevel(4);
            assertThat(fields("node.json")).containsEntry("broker", "1");
            folder.beforeUsingLevel(5);
            folder.recordGeneration(9);
            folder.beforeStoreWrite();
        }
        open(LATER).close();

        // 0.4.0 reads the broker from node.json. 0.5.0 fails to parse its generation, and reads the copy.
        assertThat(fields("node.json")).containsEntry("format", "5").containsEntry("broker", "0");
        assertThat(fields("node.json").get("generation")).startsWith("feature level 5");
        assertThat(fields("node.copy.json")).containsEntry("broker", "1").containsEntry("generation", "9");
    }

    @Test
    void shouldReplaceTheGuardWithFormat6() throws IOException {
        try (DataFolder folder = open(DirectoryFormats.SUPPORTED)) {
            folder.beforeUsingLevel(5);
            folder.beforeUsingLevel(6);
            folder.beforeUsingLevel(5);
        }

        assertThat(fields("node.json")).containsEntry("format", "6").containsEntry("broker", "1");
        assertThatThrownBy(() -> open(new DirectoryFormats(5))).hasMessageContaining("has format 6");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node.json", "node.copy.json"})
    void shouldRestoreAGuardedIdentityFromEitherFile(String lost) throws IOException {
        try (DataFolder folder = open(LATER)) {
            folder.recordGeneration(9);
            folder.beforeUsingLevel(5);
        }
        String content = Files.readString(directory.resolve(lost));
        Files.delete(directory.resolve(lost));

        try (DataFolder folder = open(LATER)) {
            folder.beforeUsingLevel(5);
            assertThat(folder.generation()).isEqualTo(9);
        }

        assertThat(directory.resolve(lost)).hasContent(content);
    }

    @Test
    void shouldMarkAnOlderDirectoryBeforeALevelCanBeFinalizedWithoutItsBroker() throws IOException {
        OldDirectory.create(directory, new UUID(1, 1), DirectoryFormats.RUN_TABLES);

        try (DataFolder folder = open(DirectoryFormats.SUPPORTED)) {
            folder.registered(1);
        }

        assertFormat(DirectoryFormats.BASE);
    }

    private Map<String, String> fields(String file) throws IOException {
        return FlatJson.readSealed(Files.readString(directory.resolve(file)));
    }

    private DataFolder open(DirectoryFormats formats) {
        return DataFolder.open(directory, new UUID(1, 1), 1, "boot", () -> STORAGE, formats);
    }

    private void assertFormat(int format) throws IOException {
        FolderIdentity identity = FolderIdentity.ofJson(Files.readString(directory.resolve("node.json")));
        assertThat(identity).isNotNull();
        assertThat(identity.format()).isEqualTo(format);
        assertThat(directory.resolve("node.copy.json"))
                .hasContent(identity.withFormat(format, false).toJson());
    }
}
