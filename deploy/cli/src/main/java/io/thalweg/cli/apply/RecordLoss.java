package io.thalweg.cli.apply;

import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicDefaults;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides whether a changed topic setting lets retention or compaction delete more records. */
final class RecordLoss {
    private RecordLoss() {}

    /** A null value is the default. The result is false for an invalid value, which the cluster rejects. */
    static boolean isPossible(String key, @Nullable String before, @Nullable String after) {
        TopicConfig present = withOnly(key, before, TopicConfig.DEFAULT);
        TopicConfig next = withOnly(key, after, present);
        return TopicDefaults.keepsLess(present, next);
    }

    private static TopicConfig withOnly(String key, @Nullable String value, TopicConfig ifInvalid) {
        return TopicConfig.parse(value == null ? Map.of() : Map.of(key, value))
                .fold(valid -> valid, invalid -> ifInvalid);
    }
}
