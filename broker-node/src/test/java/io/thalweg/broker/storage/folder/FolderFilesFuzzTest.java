package io.thalweg.broker.storage.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.RestartMarker;
import io.thalweg.broker.log.ShutdownKind;
import io.thalweg.fuzzing.Allocation;
import io.thalweg.fuzzing.FuzzRules;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/** The files that say whose a data folder is and how the last process ended. A disk may return anything for them. */
final class FolderFilesFuzzTest implements FuzzRules {
    private static final long MOST_ALLOCATED = 64 << 10;
    private static final long PER_BYTE = 64;
    private static final UUID STORAGE = new UUID(3, 4);

    @Override
    public List<byte[]> seeds() {
        RestartMarker marker = new RestartMarker(true, "boot", STORAGE, 55, ShutdownKind.POWER);
        FolderIdentity identity = new FolderIdentity(FolderIdentity.FORMAT, new UUID(1, 2), 3, STORAGE);
        return List.of(
                MarkerJson.write(marker).getBytes(StandardCharsets.UTF_8),
                identity.toJson().getBytes(StandardCharsets.UTF_8),
                identity.withFormat(identity.format(), true).toJson().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void feed(byte[] input) throws Exception {
        String json = new String(input, StandardCharsets.UTF_8);
        Allocation.within(MOST_ALLOCATED + PER_BYTE * input.length, () -> {
            readMarker(json);
            readIdentity(json);
            return true;
        });
    }

    private static void readMarker(String json) {
        RestartMarker found = MarkerJson.read(json);
        if (found != null) {
            assertThat(MarkerJson.read(MarkerJson.write(found))).isEqualTo(found);
        }
    }

    private static void readIdentity(String json) {
        FolderIdentity found = FolderIdentity.ofJson(json);
        if (found != null && found.format() == FolderIdentity.FORMAT) {
            assertThat(FolderIdentity.ofJson(found.toJson())).isEqualTo(found);
        }
    }
}
