package io.thalweg.cli.broker;

import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.client.api.admin.statistics.BrokerStatistics;
import io.thalweg.client.api.admin.statistics.StoreStatistics;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The disk of a broker, as {@code broker describe} prints it. */
final class DiskView {
    private DiskView() {}

    static Map<String, @Nullable Object> json(BrokerStatistics broker) {
        Optional<StoreStatistics> store = broker.store();
        return Json.object(
                "sizeBytes", broker.diskTotalBytes(),
                "freeBytes", broker.diskFreeBytes(),
                "liveBytes", store.map(StoreStatistics::liveBytes).orElse(null),
                "deadBytes", store.map(StoreStatistics::deadBytes).orElse(null),
                "reclaimedBytes", store.map(StoreStatistics::reclaimedBytes).orElse(null));
    }

    static String table(BrokerStatistics broker) {
        Optional<StoreStatistics> store = broker.store();
        Table table = Table.of("DISK", "FREE", "LIVE", "DEAD", "RECLAIMED");
        table.row(
                Amount.bytes(broker.diskTotalBytes()),
                Amount.bytes(broker.diskFreeBytes()),
                store.map(usage -> Amount.bytes(usage.liveBytes())).orElse(null),
                store.map(usage -> Amount.bytes(usage.deadBytes())).orElse(null),
                store.map(usage -> Amount.bytes(usage.reclaimedBytes())).orElse(null));
        return table.text();
    }
}
