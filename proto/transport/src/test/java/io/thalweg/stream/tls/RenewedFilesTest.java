package io.thalweg.stream.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class RenewedFilesTest {
    @Test
    void shouldReadRenewedFilesAgainAfterATemporaryFailure() throws TlsFileException {
        var old = new TlsMaterial(List.of(), null, List.of());
        var renewed = new TlsMaterial(List.of(), null, List.of());
        var reads = new AtomicInteger();

        var files =
                new RenewedFiles(() -> reads.get() == 0 ? "old" : "renewed", () -> switch (reads.getAndIncrement()) {
                    case 0 -> old;
                    case 1 -> throw new TlsFileException("Too many open files.", "Raise the limit.");
                    default -> renewed;
                });

        assertThat(files.get()).isSameAs(old);
        assertThat(files.get()).isSameAs(renewed);
    }
}
