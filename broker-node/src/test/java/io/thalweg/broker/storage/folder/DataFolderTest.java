package io.thalweg.broker.storage.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.log.RestartMarker;
import io.thalweg.broker.log.ShutdownKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataFolderTest {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final UUID STORAGE = new UUID(7, 7);

    @TempDir
    Path temp;

    private Path path;

    @BeforeEach
    void name() {
        path = temp.resolve("data");
    }

    @Test
    void shouldKeepItsStorageIdAndStartLossyOnlyWhenNew() {
        DataFolder fresh = open("boot-1");
        assertThat(fresh.storageId()).isEqualTo(STORAGE);
        assertThat(fresh.lastShutdown()).isEqualTo(ShutdownKind.LOSSY);
        assertThat(fresh.previousEpoch()).isZero();
        fresh.registered(12);
        fresh.closeCleanly();

        DataFolder again = DataFolder.open(path, CLUSTER, 3, "boot-1", UUID::randomUUID);

        assertThat(again.storageId()).isEqualTo(STORAGE);
        assertThat(again.lastShutdown()).isEqualTo(ShutdownKind.CLEAN);
        assertThat(again.previousEpoch()).isEqualTo(12);
        again.close();
    }

    @Test
    void shouldMakeExistingRecordsPrivate() throws IOException {
        open("boot-1").closeCleanly();
        var readable = PosixFilePermissions.fromString("rwxr-xr-x");
        List<Path> parts = Stream.of("logs", "keys", "quarantine", "metadata")
                .map(path::resolve)
                .toList();
        for (Path part : parts) {
            Files.setPosixFilePermissions(Files.createDirectory(part), readable);
        }

        open("boot-1").close();

        assertThat(parts)
                .map(Files::getPosixFilePermissions)
                .containsOnly(PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void shouldTellCrashesApart() {
        registeredAndAbandoned("boot-1");
        DataFolder process = open("boot-1");
        assertThat(process.lastShutdown()).isEqualTo(ShutdownKind.PROCESS);
        process.close();

        DataFolder power = open("boot-2");
        assertThat(power.lastShutdown()).isEqualTo(ShutdownKind.POWER);
        power.close();
    }

    @Test
    void shouldRememberAPowerFailureUntilItIsRegistered() {
        registeredAndAbandoned("boot-1");
        open("boot-2").close();

        DataFolder second = open("boot-2");
        assertThat(second.lastShutdown()).isEqualTo(ShutdownKind.POWER);
        second.closeCleanly();
        DataFolder third = open("boot-2");
        assertThat(third.lastShutdown()).isEqualTo(ShutdownKind.POWER);
        third.registered(13);
        assertThat(third.lastShutdown()).isEqualTo(ShutdownKind.CLEAN);
        third.close();
    }

    @Test
    void shouldRememberDamageAndIoErrors() {
        registeredAndAbandoned("boot-1");
        DataFolder damaged = open("boot-1");
        damaged.recordDamage();
        damaged.close();
        DataFolder after = open("boot-1");
        assertThat(after.lastShutdown()).isEqualTo(ShutdownKind.LOSSY);
        after.registered(20);
        after.recordIoError();
        after.closeCleanly();

        DataFolder failed = open("boot-1");
        assertThat(failed.lastShutdown()).isEqualTo(ShutdownKind.LOSSY);
        failed.registered(21);
        failed.closeCleanly();
        DataFolder healed = open("boot-1");
        assertThat(healed.lastShutdown()).isEqualTo(ShutdownKind.CLEAN);
        healed.close();
    }

    @Test
    void shouldRefuseASecondUser() {
        DataFolder first = open("boot-1");

        assertRefused(3, CLUSTER, DataFolderException.Reason.LOCKED, "another data.dir");
        first.close();
        open("boot-1").close();
    }

    @Test
    void shouldRefuseTheFolderOfAnotherClusterOrBroker() {
        open("boot-1").close();

        assertRefused(3, new UUID(2, 2), DataFolderException.Reason.OTHER_CLUSTER, "cluster.id");
        assertRefused(4, CLUSTER, DataFolderException.Reason.OTHER_BROKER, "broker.id");
        open("boot-1").close();
    }

    @Test
    void shouldRefuseANewerFormat() throws Exception {
        open("boot-1").close();
        Files.writeString(
                path.resolve("node.json"), "{\"format\": " + (FolderIdentity.FORMAT + 1) + ", \"unknown\": \"x\"}");

        assertRefused(3, CLUSTER, DataFolderException.Reason.NEWER_FORMAT, "newer");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void shouldTakeOverAFolderOfAnEarlierFormatAndKeepItFromOlderBuilds(int format) throws Exception {
        open("boot-1").close();
        String before = new FolderIdentity(format, CLUSTER, 3, STORAGE).toJson();
        Files.writeString(path.resolve("node.json"), before);
        Files.writeString(path.resolve("node.copy.json"), before);

        assertRefused(3, CLUSTER, DataFolderException.Reason.UPGRADE_NEEDED, "has format " + format);
        assertThat(path.resolve("node.json")).hasContent(before);
        try (DataFolder folder = DataFolder.openOrUpgrade(path, CLUSTER, 3, "boot-1", UUID::randomUUID)) {
            assertThat(folder.storageId()).isEqualTo(STORAGE);
        }

        assertThat(path.resolve("node.json")).content().contains("\"format\": 6");
        assertThat(path.resolve("node.json")).hasSameTextualContentAs(path.resolve("node.copy.json"));
    }

    @Test
    void shouldSurviveTheLossOfOneCopyOfItsIdentity() throws Exception {
        open("boot-1").close();
        Files.writeString(path.resolve("node.json"), "");
        DataFolder folder = DataFolder.open(path, CLUSTER, 3, "boot-1", UUID::randomUUID);

        assertThat(folder.storageId()).isEqualTo(STORAGE);
        assertThat(path.resolve("node.json")).hasSameTextualContentAs(path.resolve("node.copy.json"));
        folder.close();
    }

    @Test
    void shouldNeverBelieveASmallFileWithAWrongBit() throws Exception {
        registeredAndAbandoned("boot-1");
        byte[] marker = Files.readAllBytes(path.resolve("restart.json"));
        for (String name : List.of("node.json", "node.copy.json", "restart.json")) {
            Path file = path.resolve(name);
            byte[] sound = Files.readAllBytes(file);
            for (int at = 0; at < sound.length; at++) {
                byte[] wrong = sound.clone();
                wrong[at] ^= (byte) (1 << at % Byte.SIZE);
                Files.write(file, wrong);

                try (DataFolder folder = open("boot-1")) {
                    assertThat(folder.storageId()).as("%s, byte %d", name, at).isEqualTo(STORAGE);
                    assertThat(folder.lastShutdown()).isIn(ShutdownKind.PROCESS, ShutdownKind.LOSSY);
                    assertThat(folder.previousEpoch()).isEqualTo(folder.lastShutdown() == ShutdownKind.LOSSY ? 0 : 11);
                }
                Files.write(path.resolve("restart.json"), marker);
            }
        }
    }

    @Test
    void shouldRefuseDataWithoutAnIdentity() throws Exception {
        open("boot-1").close();
        Files.writeString(path.resolve("node.json"), "");
        Files.delete(path.resolve("node.copy.json"));

        assertRefused(3, CLUSTER, DataFolderException.Reason.IDENTITY_LOST, "backup");
    }

    @Test
    void shouldSayWhatIsWrongWithAFolderThatCannotBeWritten() throws Exception {
        Files.writeString(path, "a file");

        assertRefused(3, CLUSTER, DataFolderException.Reason.NOT_WRITABLE, "Check");
    }

    @Test
    void shouldReportFreeSpace() {
        assertThat(new FreeSpace(temp).usableBytes()).isPositive();
    }

    @Test
    void shouldGiveTheSameBootIdTwice() {
        assertThat(BootId.current(() -> STORAGE)).isNotBlank().isEqualTo(BootId.current(() -> STORAGE));
    }

    private DataFolder open(String bootId) {
        return DataFolder.open(path, CLUSTER, 3, bootId, () -> STORAGE);
    }

    private void registeredAndAbandoned(String bootId) {
        DataFolder folder = open(bootId);
        folder.registered(11);
        folder.close();
    }

    private void assertRefused(int brokerId, UUID cluster, DataFolderException.Reason reason, String remedy) {
        assertThatThrownBy(() -> DataFolder.open(path, cluster, brokerId, "boot-1", UUID::randomUUID))
                .isInstanceOfSatisfying(
                        DataFolderException.class, e -> assertThat(e.reason()).isEqualTo(reason))
                .hasMessageContaining(remedy);
    }

    @Test
    void shouldWriteNumbersThatCanBeReadWhereOtherDigitsAreUsual() {
        Locale before = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));
        try {
            RestartMarker marker = new RestartMarker(true, "boot", new UUID(1, 2), 7, ShutdownKind.PROCESS);
            assertThat(MarkerJson.read(MarkerJson.write(marker))).isEqualTo(marker);
            FolderIdentity identity = new FolderIdentity(FolderIdentity.FORMAT, new UUID(3, 4), 5, new UUID(6, 7));
            assertThat(FolderIdentity.ofJson(identity.toJson())).isEqualTo(identity);
        } finally {
            Locale.setDefault(before);
        }
    }
}
