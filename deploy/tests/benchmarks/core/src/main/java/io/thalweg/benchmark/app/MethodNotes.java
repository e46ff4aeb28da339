package io.thalweg.benchmark.app;

import io.thalweg.benchmark.cluster.Site;
import io.thalweg.benchmark.cluster.SystemUnderTest;
import io.thalweg.benchmark.plan.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Describes how a run measures, from its actual settings. */
final class MethodNotes {
    private MethodNotes() {}

    static List<String> of(Site site, Timing timing, List<SystemUnderTest> systems) {
        String heap = site.heap().equals(Site.DEFAULT_HEAP)
                ? "The brokers of Thalweg and Kafka have the default heap of their start scripts."
                : "The brokers of Thalweg and Kafka have a heap of " + site.heap() + ".";
        String warmUps = systems.stream()
                .map(system -> timing.warmUpSeconds(system) + " s for " + system.title())
                .collect(Collectors.joining(", "));
        List<String> notes = new ArrayList<>(List.of(
                "Each system runs three brokers on loopback, with default settings. " + heap
                        + " Producers are idempotent, have a 32 MB buffer, and wait for all in-sync replicas.",
                "The brokers and the load generator share the CPUs, and CPU time is their sum. It excludes the kernel's"
                        + " threads, which write the page cache to disk. Memory is the resident size of the largest broker.",
                "All clusters and load generators stay up for the whole run, and the systems take turns. Both kinds of"
                        + " client use the same Thalweg cluster. Before each turn, the harness syncs the disk and waits"
                        + " briefly for all processes to be idle.",
                "Each system warms up once with three workloads: a fixed rate, small batches and large batches. Reads and"
                        + " transactions have further warm-ups. Each takes " + warmUps + ".",
                "Each measurement uses new topics, and lasts " + timing.seconds() + " s after " + timing.leadIn()
                        + " s of load. Mixed retention lasts " + timing.retentionSeconds()
                        + " s. The 20 GB write and the cold"
                        + " reads have a fixed volume. Cached reads make repeated passes over 1 GB.",
                "Disk bytes include a final sync. Latency is measured from the time at which a record is due, or from"
                        + " `send` for a saturated producer."));
        if (!site.lasting()) {
            notes.add("This was a quick run with a fraction of the data"
                    + (site.isQuick() ? ", and without the JVM's optimizing compiler." : "."));
        }
        systems.forEach(system -> notes.addAll(system.notes()));
        return notes;
    }
}
