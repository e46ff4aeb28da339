package io.thalweg.broker.rpc.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.keys.DefaultHash;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicGrowth;
import io.thalweg.metadata.model.TopicId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class StaleKeysTest {
    @Test
    void shouldComputeThePublishedHashes() {
        assertThat(DefaultHash.CRC.of(bytes("123456789"))).isEqualTo(0xCBF43926L);
        assertThat(DefaultHash.FNV1A.of(bytes("a"))).isEqualTo((1L << 32) - 0xE40C292CL);
        assertThat(DefaultHash.FNV1A_MASKED.of(bytes("a"))).isEqualTo(0x640C292CL);
    }

    @ParameterizedTest
    @EnumSource
    void shouldJudgeEachKeyByTheHashOfTheLogWhateverTheLibrary(DefaultHash hash) {
        List<byte[]> logged = keys(key -> hash.of(key) % 3 == 0);
        var stale = new StaleKeys(split(3, 6), 0, List.of(), logged);
        for (byte[] key : logged) {
            assertThat(stale.countOf(List.of(key), DefaultHash.CRC)).isEqualTo(hash.of(key) % 6 == 0 ? 6 : 3);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldMissNoMovedKeyOfASinglePartitionAndThenLearnTheHash(DefaultHash hash) {
        var stale = new StaleKeys(split(1, 2), 0, List.of(), keys(_ -> true));
        keys(key -> hash.of(key) % 2 == 1)
                .forEach(key -> assertThat(stale.countOf(List.of(key), null)).isOne());
        assertThat(stale.countOf(keys(key -> hash.of(key) % 2 == 0), null)).isEqualTo(2);
    }

    @Test
    void shouldAcceptKeysThatTheApplicationPlaces() {
        var stale = new StaleKeys(split(3, 6), 0, List.of(), keys(_ -> true));
        keys(_ -> true)
                .forEach(key -> assertThat(stale.countOf(List.of(key), DefaultHash.MURMUR2))
                        .isEqualTo(6));
    }

    @Test
    void shouldDoubtOnlyTheHashOfALibraryThatMayUseAnother() {
        var stale = new StaleKeys(split(1, 2), 0, List.of(), keys(_ -> true));
        for (byte[] key : keys(key -> DefaultHash.MURMUR2.of(key) % 2 == 0)) {
            assertThat(stale.mayBeCurrent(List.of(key), DefaultHash.CRC)).isTrue();
            assertThat(stale.mayBeCurrent(List.of(key), null)).isTrue();
        }
        for (byte[] key : keys(key -> DefaultHash.MURMUR2.of(key) % 2 == 1)) {
            assertThat(stale.mayBeCurrent(List.of(key), DefaultHash.MURMUR2)).isFalse();
        }
        assertThat(stale.mayBeCurrent(keys(_ -> true), null)).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindTheFirstKeysThatUseTheCountFromBeforeAKeylessGrowth(DefaultHash hash) {
        var stale = new StaleKeys(split(1, 8).with(TopicGrowth.NONE), 1, List.of(3), List.of());
        for (byte[] key : keys(key -> hash.of(key) % 3 == 1 || hash.of(key) % 8 == 1)) {
            assertThat(stale.countOf(List.of(key), hash)).isEqualTo(hash.of(key) % 8 == 1 ? 8 : 3);
        }
    }

    private static Topic split(int from, int to) {
        var partitions =
                IntStream.rangeClosed(1, to).mapToObj(PartitionUid::new).toList();
        return new Topic(new TopicId(new UUID(1, 1)), "t", false, TopicConfig.DEFAULT, 0, 0, partitions)
                .with(TopicGrowth.NONE.withSplits(List.of(Split.begun(from, to, false))));
    }

    private static List<byte[]> keys(Predicate<byte[]> wanted) {
        return IntStream.range(0, 300)
                .mapToObj(number -> bytes("key-" + number))
                .filter(wanted)
                .toList();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
