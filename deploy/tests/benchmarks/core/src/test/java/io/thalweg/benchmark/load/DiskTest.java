package io.thalweg.benchmark.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskTest {
    @Test
    void shouldFindADiskByTheNumberOfAFilesDevice() {
        assertThat(Disk.name(0xfe00)).isEqualTo("254:0");
        assertThat(Disk.name(0x10_0803)).isEqualTo("8:259");
    }

    @Test
    void shouldReadWhatWasWrittenAndRead() {
        String stat =
                "  119663    22906  6413314    15533   692134    90302 18811392   100138        0    76292   152559\n";

        assertThat(Disk.bytesWritten(stat)).isEqualTo(18_811_392L * 512);
        assertThat(Disk.bytesRead(stat)).isEqualTo(6_413_314L * 512);
    }

    @Test
    void shouldCountNeitherPreallocatedSpaceNorASecondLink(@TempDir Path directory) throws IOException {
        byte[] content = new byte[10_000];
        content[600] = 1;
        Files.createLink(directory.resolve("link"), Files.write(directory.resolve("journal"), content));
        Files.writeString(directory.resolve("small"), "abc");

        assertThat(StoredRun.usedBytes(directory)).isEqualTo(512 + 3);
    }
}
