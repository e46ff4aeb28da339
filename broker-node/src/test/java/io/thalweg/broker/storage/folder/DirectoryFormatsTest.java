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
import org.junit.jupiter.params.provider.CsvSource;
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
            folder.registered(1);
            folder.beforeUsingLevel(LEVEL);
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
                .dropWhile(line -> !line.startsWith("0.6.0 "))
                .map(line -> line.split(" "))
                .toList();

        assertThat(releases)
                .isNotEmpty()
                .allSatisfy(release -> assertThat(Integer.parseInt(release[2]))
                        .as("format of %s", release[0])
                        .isEqualTo(Integer.parseInt(release[3]))
                        .isGreaterThanOrEqualTo(DirectoryFormats.BASE));
        assertThat(FORMAT).isEqualTo(LEVEL);
        assertThat(DirectoryFormats.BASE).isEqualTo(FeatureLevel.OLDEST_SERVED);
    }

    @Test
    void shouldStartAtFormat6SoThatAnEmptyBrokerCanRollBack() throws IOException {
        open(DirectoryFormats.SUPPORTED).close();

        assertFormat(6);
    }

    @ParameterizedTest
    @ValueSource(strings = {"node.json", "node.copy.json"})
    void shouldUpgradeTheIdentityOfLevel5FromEitherFile(String kept) throws IOException {
        String fields = kept.equals("node.json")
                ? "\"broker\": 0, \"generation\": \"feature level 5\", \"actualBroker\": 1, \"actualGeneration\": 9"
                : "\"broker\": 1, \"generation\": 9";
        Files.writeString(
                directory.resolve(kept),
                "{\"format\": 5, \"cluster\": \"%s\", \"storage\": \"%s\", %s}"
                        .formatted(new UUID(1, 1), STORAGE, fields));

        try (DataFolder folder = upgrade()) {
            assertThat(folder.generation()).isEqualTo(9);
        }

        assertFormat(6);
        assertThat(fields("node.json")).containsEntry("broker", "1").containsEntry("generation", "9");
    }

    @ParameterizedTest
    @CsvSource({"node.copy.json.new, false", "node.json.new, false", "restart.json.new, true"})
    void shouldEitherNeedTheFlagOrContinueAfterAnInterruptedUpgrade(String unwritable, boolean continues)
            throws IOException {
        OldDirectory.create(directory, new UUID(1, 1), 4);
        Path obstacle = Files.createDirectory(directory.resolve(unwritable));
        assertThatThrownBy(this::upgrade).isInstanceOf(DataFolderException.class);
        Files.deleteIfExists(obstacle);

        assertThat(DataFolder.needsUpgrade(directory)).isEqualTo(!continues);
        try (DataFolder folder = continues ? open(DirectoryFormats.SUPPORTED) : upgrade()) {
            assertThat(folder.isUpgrading()).isTrue();
        }
        assertFormat(6);
    }

    @Test
    void shouldRememberAnUpgradeUntilItsLevelIsReached() throws IOException {
        OldDirectory.create(directory, new UUID(1, 1), 2);
        try (DataFolder folder = upgrade()) {
            folder.beforeUsingLevel(5);
            folder.recordGeneration(9);
        }
        try (DataFolder folder = open(DirectoryFormats.SUPPORTED)) {
            assertThat(folder.isUpgrading()).isTrue();
            folder.beforeUsingLevel(6);
        }

        try (DataFolder folder = upgrade()) {
            assertThat(folder.isUpgrading()).isFalse();
        }
        assertFormat(6);
    }

    private DataFolder upgrade() {
        return DataFolder.openOrUpgrade(directory, new UUID(1, 1), 1, "boot", () -> STORAGE);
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
        assertThat(directory.resolve("node.copy.json")).hasContent(identity.toJson());
    }
}
