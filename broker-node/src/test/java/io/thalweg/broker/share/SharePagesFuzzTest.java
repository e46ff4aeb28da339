package io.thalweg.broker.share;

import static io.thalweg.broker.share.DrivenPartition.DEAD_LETTERS;
import static io.thalweg.broker.share.DrivenPartition.ORDERED;
import static io.thalweg.broker.share.DrivenPartition.SCHEDULED;
import static io.thalweg.broker.share.ShareOutcome.REJECT;
import static io.thalweg.broker.share.ShareOutcome.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.share.DrivenPartition.Job;
import io.thalweg.fuzzing.FuzzRules;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Any bytes as a stored page, and the exact bytes that later releases must still read. */
final class SharePagesFuzzTest implements FuzzRules {
    private static final ShareTime NOW = new ShareTime(0, 1_800_000_000_000L);
    private static final ShareSettings SETTINGS =
            ShareSettingCatalogue.parse(Map.of(ShareSettingCatalogue.DEAD_LETTER_TOPIC, "dead"));

    /** A locked, a backing-off, a dying and a scheduled record with the keys 1 to 4, and two without a key. */
    private static final String PAGE = "01"
            + "00001b80c0e285e36800000000000000010100b0ea01"
            + "01001a000000000000000002010164c801"
            + "02001c000000000000000003010100"
            + "030009d00f0000000000000004"
            + "040100cf0f";

    @Override
    public List<byte[]> seeds() {
        return List.of(HexFormat.of().parseHex(PAGE));
    }

    @Override
    public void feed(byte[] input) {
        for (long page : List.of(0L, SharePages.TOTALS_PAGE)) {
            try {
                SharePartition partition = restore(page, input);
                assertThat(partition.unfinished()).isBetween(0, 256);
                partition.acquire(partition.peek(300, NOW), null, 0, NOW);
                partition.nextWrite().pages().forEach(SharePagesFuzzTest::restore);
            } catch (ShareException refusal) {
                assertThat(refusal.error()).isEqualTo(ShareError.CORRUPT_BATCH);
            }
        }
    }

    private static SharePartition restore(long page, byte[] content) {
        var state = new ShareState(1, 2, OptionalLong.of(256), Map.of(page, content), SETTINGS);
        return new SharePartition(DrivenPartition.KEY, state, 0, NOW);
    }

    @Test
    void shouldKeepTheFormatOfVersionOne() {
        var queue = new DrivenPartition(ORDERED, SCHEDULED, DEAD_LETTERS);
        queue.addKeys(1, 2, 3);
        List<Job> jobs = queue.receive(3);
        queue.ack(jobs.get(1), RELEASE);
        queue.ack(jobs.get(2), REJECT);
        queue.addDueIn(4, 1_000);
        queue.addKeys(0, 0);

        assertThat(HexFormat.of().formatHex(queue.writeOnce().pages().getOrDefault(0L, new byte[0])))
                .as("the scheduled record is deferred")
                .isEqualTo(PAGE.replace("030009d00f0000000000000004040100cf0f", "04010000"));
        var ranges = new UnfinishedRanges();
        SharePages.restore(
                new ShareState(
                        1, 2, OptionalLong.of(256), Map.of(0L, HexFormat.of().parseHex(PAGE)), SETTINGS),
                ranges,
                NOW);
        assertThat(HexFormat.of().formatHex(SharePages.encode(0, ranges))).isEqualTo(PAGE);
        SharePartition restored = restore(0, HexFormat.of().parseHex(PAGE));
        assertThat(restored.figures(0, OptionalLong.empty(), NOW))
                .isEqualTo(new ShareFigures(0, 6, 1, 2, 0, 0, 0, 0, false));
        assertThat(restored.peek(10, NOW)).containsExactly(new OffsetRange(4, 5));
    }

    @Test
    void shouldRefuseALaterFormat() {
        assertThatThrownBy(() -> restore(0, new byte[] {2})).hasMessageContaining("its format is unknown");
    }

    @Test
    void shouldKeepTheHashOfKeys() {
        ByteBuffer key = ByteBuffer.wrap("-foobar".getBytes(StandardCharsets.UTF_8), 1, 6);

        assertThat(SharePartition.hashKey(key)).isEqualTo(0x85944171f73967e8L);
        assertThat(key.position()).isEqualTo(1);
        assertThat(SharePartition.hashKey(ByteBuffer.allocate(0))).isNotEqualTo(SharePartition.hashKey(null));
    }
}
