package io.thalweg.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.fuzzing.FuzzRules;
import io.thalweg.metadata.model.TopicDefaults;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Any bytes as a manifest whose checksum is right. */
final class ManifestFuzzTest implements FuzzRules {

    private static byte[] sample() {
        var shape = new TopicShape("orders", new UUID(1, 2), 1, 3, Map.of("retention.ms", "-1"));
        String id = "20261001T030000Z-0a1b2c";
        var log = new Manifest.Log(shape.log(0), 3, 3, 9, 4, List.of(new Manifest.Segment(id, 0, 9, 100, "ab")));
        return ManifestJson.write(new Manifest(
                id,
                "cluster",
                Instant.EPOCH,
                List.of(new Manifest.Topic(shape, List.of(log))),
                Map.of("grüppe", Map.of(log.name().partition(), new CommittedOffset(5, -1, "a\nb"))),
                Map.of(
                        "mail",
                        new QueueCopy(
                                Map.of("order", "key"),
                                Map.of(log.name().partition(), 4L),
                                Map.of(log.name().partition(), new QueueState(4, 5, 0, "AQAFBQA=")))),
                ExportedAccess.NONE,
                new GroupSettings(Map.of("g", Map.of("consumer.session.timeout.ms", "9000"))),
                List.of(new Manifest.SchemaFile(id, 7, "a".repeat(64))),
                TopicDefaults.NONE));
    }

    @Test
    void shouldReadAManifestFromBeforeQueues() {
        String content = new String(seeds().get(0), UTF_8);
        String older = content.replaceFirst("\"queues\":.*?,\"access\"", "\"access\"");

        assertThat(ManifestJson.parse(content.getBytes(UTF_8)).queues()).containsOnlyKeys("mail");
        assertThat(ManifestJson.parse(older.getBytes(UTF_8)).queues()).isEmpty();
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(
                new String(sample(), UTF_8).lines().findFirst().orElseThrow().getBytes(UTF_8));
    }

    @Override
    public void feed(byte[] input) {
        Manifest manifest;
        try {
            manifest = ManifestJson.parse(input);
        } catch (IllegalArgumentException e) {
            return;
        }
        assertThat(ManifestJson.read(ManifestJson.write(manifest))).isEqualTo(manifest);
    }

    @Test
    void shouldRefuseEveryChangedByteAndEveryCut() {
        byte[] whole = sample();
        for (int at = 0; at < whole.length; at++) {
            byte[] changed = whole.clone();
            changed[at] ^= 1;
            for (byte[] wrong : List.of(changed, Arrays.copyOf(whole, at))) {
                assertThatThrownBy(() -> ManifestJson.read(wrong)).hasMessageContaining("checksum");
            }
        }
    }
}
