package io.thalweg.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.copy.TopicShape;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.objectstore.FolderStore;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/** Checks that a restore of a cut holds the retention as soon as one restored record has expired. */
public final class HoldOracle {
    /** A cut reads only its own store. */
    private static final Backups NO_BACKUPS = new Backups(new FolderStore(Path.of("target/no-backups")));

    private HoldOracle() {}

    /** @param oldestMillis the append time of the log's first restored record */
    public static void check(StoredCuts cuts, StoredCut cut, Manifest.Log log, OptionalLong oldestMillis) {
        TopicShape topic = cut.manifest().topics().stream()
                .map(Manifest.Topic::shape)
                .filter(shape -> shape.id().equals(log.name().topicId()))
                .findAny()
                .orElseThrow();
        TopicConfig config = ExpiredRecords.limits(topic).orElseThrow();
        if (oldestMillis.isPresent() && config.cleanupPolicy().deletes()) {
            var source = new RestoreSource(NO_BACKUPS, null, cuts, cut, name -> true);
            Instant expiry = Instant.ofEpochMilli(oldestMillis.getAsLong() + config.retentionMillis());
            var expired = new ExpiredRecords(source, expiry, setting -> false, false);
            Manifest alone = cut.manifest().withTopics(List.of(new Manifest.Topic(topic, List.of(log))));

            assertThat(expired.heldIn(expired.hold(alone)))
                    .as("D6: retention would delete a restored record of %s", log)
                    .containsExactly(topic.name());
        }
    }
}
