package io.thalweg.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FolderStoreTest implements ObjectStoreContract {

    @TempDir
    private Path folder;

    @Override
    public ObjectStore store() {
        return new FolderStore(folder.resolve("new"));
    }

    @Test
    void shouldStoreNothingIfTheContentHasAnotherChecksum() {
        byte[] md5 = ObjectStore.md5().digest(new byte[] {1});

        assertThatThrownBy(() -> store().put("a/b", 1, md5, () -> new ByteArrayInputStream(new byte[] {2})))
                .hasMessageContaining("checksum");
        assertThat(store().list("")).isEmpty();
    }

    @Test
    void shouldLetOnlyTheOwnerRead() throws IOException {
        store().put("a/b", new byte[1]);

        assertThat(Files.getPosixFilePermissions(folder.resolve("new/a/b")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
}
