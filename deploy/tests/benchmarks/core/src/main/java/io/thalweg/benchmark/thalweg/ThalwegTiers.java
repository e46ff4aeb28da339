package io.thalweg.benchmark.thalweg;

import io.thalweg.benchmark.driver.Tiers;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.admin.statistics.PartitionTiers;

/** Tiered storage through Thalweg's admin API. */
record ThalwegTiers(Admin admin) implements Tiers {

    @Override
    public void enable(String location, String endpoint) {
        admin.enableTiering(location, endpoint, "us-east-1").join();
    }

    @Override
    public void configure(String topic, String key, String value) {
        admin.alterTopic(TopicAlteration.of(topic).config(key, value)).join();
    }

    @Override
    public long localStart(String topic, int partition) {
        PartitionTiers tiers = admin.describeTiers(topic).join().get(partition);
        return tiers == null ? 0 : tiers.localStart();
    }

    @Override
    public long remoteBytes(String topic) {
        return admin.describeTiers(topic).join().values().stream()
                .mapToLong(PartitionTiers::remoteBytes)
                .sum();
    }
}
