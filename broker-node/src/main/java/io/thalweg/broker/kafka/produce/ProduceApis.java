package io.thalweg.broker.kafka.produce;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaParts;
import thalweg.shaded.kafka.common.message.ProduceRequestData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;

/** The Produce API. */
public final class ProduceApis {

    private ProduceApis() {}

    public static void addTo(ApiTable table, KafkaParts parts, GrowthNotices notices) {
        ProduceApi produce = new ProduceApi(parts, notices);
        table.add(ApiKeys.PRODUCE, 3, 12, ProduceRequestData.class, produce::answer);
        table.stream(ApiKeys.PRODUCE, (call, bytes) -> new StreamedProduce(produce, parts, call, bytes));
    }
}
