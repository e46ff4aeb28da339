package io.thalweg.benchmark.plan;

import io.thalweg.benchmark.cluster.PeerSystem;
import io.thalweg.benchmark.cluster.SystemUnderTest;
import io.thalweg.benchmark.cluster.ThalwegSystem;
import io.thalweg.benchmark.cluster.TieredSystem;
import io.thalweg.benchmark.driver.Codec;
import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.driver.ProducerSpec;
import io.thalweg.benchmark.driver.TopicSpec;
import io.thalweg.benchmark.load.Workload;
import io.thalweg.benchmark.load.Workload.Records;
import io.thalweg.benchmark.load.Workload.Span;
import org.jspecify.annotations.Nullable;

/**
 * A workload to measure on each system.
 *
 * @param name by which it is selected
 * @param title in tables
 * @param section to which it belongs
 * @param kind what the load generator does
 * @param topic partitions, replicas and retention; the name and the durability are filled in later
 * @param producer the settings of the producers
 * @param records what is sent
 * @param durability for all systems, or null if each uses its default
 */
public record Scenario(
        String name,
        String title,
        Section section,
        Workload.Kind kind,
        TopicSpec topic,
        ProducerSpec producer,
        Records records,
        @Nullable Durability durability) {

    /** Returns what the load generator of this system does. */
    public Workload workload(SystemUnderTest system, String topicName, Span span) {
        Durability chosen = durability == null ? system.ownDurability() : durability;
        TopicSpec named =
                new TopicSpec(topicName, topic.partitions(), topic.replicas(), chosen, topic.retentionBytes());
        return system.adapt(new Workload(kind, named, producer, records, span));
    }

    /** Whether it writes gigabytes during the measurement. Compressed records take a fraction of that. */
    public boolean fillsPageCache() {
        return section.fillsPageCache() && producer.codec() == Codec.NONE;
    }

    boolean runsOn(SystemUnderTest system) {
        return (!kind.needsTiering() || system instanceof TieredSystem)
                && (!section.needsThalweg() || system instanceof ThalwegSystem || system instanceof PeerSystem)
                && system.can(workload(system, name, new Span(0, 0)));
    }

    /** Returns the same scenario with one durability for all systems. */
    Scenario with(Durability both) {
        boolean syncs = both == Durability.FSYNC;
        return new Scenario(
                name + (syncs ? "-fsync" : "-os"),
                title + (syncs ? ", all with fsync" : ", all without fsync"),
                section,
                kind,
                topic,
                producer,
                records,
                both);
    }
}
