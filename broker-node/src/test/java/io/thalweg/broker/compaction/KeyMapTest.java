package io.thalweg.broker.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class KeyMapTest {

    @Test
    void shouldTellApartKeysOfEveryLengthThatDifferInOneByte() {
        KeyMap map = new KeyMap(8 << 20, 1);
        int keys = 20_000;

        for (int number = 0; number < keys; number++) {
            map.put(key(number), -5);
            map.put(key(number), number);
        }

        for (int number = 0; number < keys; number++) {
            assertThat(map.get(key(number))).isEqualTo(number);
        }
        assertThat(map.get(key(keys))).isEqualTo(KeyMap.ABSENT);
        assertThat(map.get(ByteBuffer.allocate(0))).isEqualTo(KeyMap.ABSENT);
    }

    @Test
    void shouldRefuseNewKeysAtItsBoundAndStillUpdateItsOwn() {
        KeyMap map = new KeyMap(100_000, 1);

        int taken = 0;
        while (map.put(key(taken), taken) != KeyMap.FULL) {
            taken++;
        }

        assertThat(taken).isBetween(100_000 / 70, 100_000 / 30);
        assertThat(map.get(key(taken))).isEqualTo(KeyMap.ABSENT);
        assertThat(map.put(key(0), 77)).isZero();
        assertThat(map.get(key(0))).isEqualTo(77);
    }

    private static ByteBuffer key(int number) {
        return ByteBuffer.wrap(("k".repeat(number % 60) + number / 60).getBytes(StandardCharsets.UTF_8));
    }
}
