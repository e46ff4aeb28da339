package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.Coordinator.BILLS;
import static io.thalweg.broker.group.classic.Coordinator.ORDERS;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.ReadRights;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** The coordinator's table as every replica keeps it. It restores in the order of a hash: any must do. */
final class StoredRows {
    private final Map<String, byte[]> rows = new HashMap<>();

    void apply(List<Row> changes) {
        for (Row row : changes) {
            rows.compute(HexFormat.of().formatHex(row.key()), (key, before) -> row.value());
        }
    }

    /** A new coordinator's shard. */
    ClassicShard restore(long nowMillis) {
        return restore(nowMillis, List.of(ORDERS, BILLS));
    }

    ClassicShard restore(long nowMillis, List<TopicShape> topics) {
        ClassicShard shard = withoutCatalog(nowMillis);
        shard.shard().onCatalog(topics);
        return shard;
    }

    ClassicShard withoutCatalog(long nowMillis) {
        var shard = new ClassicShard(ReadRights.ALL, nowMillis);
        rows.forEach((key, value) -> shard.restore(HexFormat.of().parseHex(key), value, nowMillis));
        return shard;
    }

    /** The kind of each row. */
    List<Integer> kinds() {
        return rows.keySet().stream()
                .map(key -> HexFormat.fromHexDigits(key, 0, 2))
                .sorted()
                .toList();
    }
}
