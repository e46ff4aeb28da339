package io.thalweg.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.tier.TierStore;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class PackReaderTest {

    private static final int PACKS = 5;
    private static final int LOGS = 1_000;
    private static final int PIECE_BYTES = 1_024;

    private final byte[] pack = new byte[LOGS * PIECE_BYTES];
    private final List<Integer> requests = new ArrayList<>();

    /** In the order of a restore. */
    private final List<Piece> pieces = new ArrayList<>();

    PackReaderTest() {
        new Random(1).nextBytes(pack);
        for (int position = 0; position < pack.length; position += PIECE_BYTES) {
            int crc = Piece.checksum(pack, position, PIECE_BYTES);
            for (int number = 0; number < PACKS; number++) {
                pieces.add(new Piece("pack-" + number, position, PIECE_BYTES, crc, number, number + 1L, false));
            }
        }
    }

    @Test
    void shouldReadEachPackOnceForAllLogs() {
        readAll(PackReader.MAX_BYTES);

        assertThat(requests).hasSize(PACKS).containsOnly(pack.length);
    }

    @Test
    void shouldReadEachByteOnceIfThePacksExceedTheMemory() {
        readAll(2 * pack.length);

        assertThat(requests).hasSize(4 * PACKS);
        assertThat(requests.stream().mapToInt(length -> length).sum()).isEqualTo(PACKS * pack.length);
    }

    @Test
    void shouldReadSinglePiecesRatherThanExceedTheMemory() {
        readAll(PIECE_BYTES);

        assertThat(requests).hasSameSizeAs(pieces);
    }

    private void readAll(int maxBytes) {
        var store = (TierStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {TierStore.class},
                (proxy, method, arguments) -> get((long) arguments[1], (int) arguments[2]));
        var reader = new PackReader(new StoredCuts(store, "tier"), pieces, maxBytes);
        for (Piece piece : pieces) {
            assertThat(reader.read(piece)).isEqualTo(piece.batches(pack, piece.position()));
            reader.release(piece);
        }
    }

    private byte[] get(long position, int length) {
        requests.add(length);
        return Arrays.copyOfRange(pack, (int) position, (int) position + length);
    }
}
