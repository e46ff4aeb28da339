package io.thalweg.benchmark.app;

import io.thalweg.benchmark.cluster.Site;
import io.thalweg.benchmark.cluster.SystemUnderTest;
import io.thalweg.benchmark.plan.SteadyState;
import io.thalweg.benchmark.plan.Timing;
import java.util.ArrayList;
import java.util.List;

/** Describes how a run measures, from its actual settings. */
final class MethodNotes {
    private MethodNotes() {}

    static List<String> of(Site site, Timing timing, List<SystemUnderTest> systems) {
        String heap = site.heap().equals(Site.DEFAULT_HEAP)
                ? "The brokers of Thalweg and Kafka have the default heap of their start scripts."
                : "The brokers of Thalweg and Kafka have a heap of " + site.heap() + ".";
        List<String> notes = new ArrayList<>(List.of(
                "Each system runs three brokers on loopback, with default settings unless noted. " + heap
                        + " Producers are idempotent, have a 32 MB buffer, and wait for all in-sync replicas.",
                "The brokers and the load generator share the CPUs, and CPU time is their sum. It excludes the kernel's"
                        + " threads, which write the page cache to disk. Memory is the resident size of the largest broker.",
                "The systems take turns, in reverse order in every second try. Both kinds of client use the same"
                        + " Thalweg cluster. Before each turn, the harness syncs the disk and waits briefly for all"
                        + " processes to be idle. A short measurement that fails is listed here, and repeated once.",
                "A waiting cluster keeps running. Its CPU time is not counted, but is lost to the measured system."
                        + " Thalweg's frequent health probes cost more than Kafka's, which favors Thalweg's rates;"
                        + " the data file lists the amounts.",
                "Before its first try, a system runs the workload, or a similar one, in rounds of at least "
                        + timing.round(1).seconds() + " s until " + SteadyState.RULE + ". The limit is "
                        + timing.warmUp() + " s, and this list names each warm-up that reached it. If the harness"
                        + " runs as root, the compilers have a higher priority during a warm-up. A command or a Node.js program runs"
                        + " once instead, with its small input.",
                "Each measurement uses new topics, and lasts " + timing.seconds() + " s after up to " + timing.leadIn()
                        + " s of load, unless its row names a volume or a duration. Cached reads make repeated passes"
                        + " over 1 GB. Thalweg's size at rest is measured "
                        + timing.restSeconds() + " s after the last write, when its garbage collector has run.",
                "Disk bytes include a final sync. Latency is measured from the time at which a record is due, or from"
                        + " `send` for a saturated producer."));
        notes.add(
                timing.rest() == 0
                        ? "The figures omit the work that Thalweg's store does after the last write."
                        : "The CPU time and disk bytes of saturated writes include the work of Thalweg's garbage"
                                + " collector and of RocksDB in at least " + timing.rest()
                                + " s after the last write.");
        if (timing.warmsUpMemory()) {
            notes.add("In a virtual machine, the first access to free memory can be slow, which penalizes Kafka's"
                    + " writes to the page cache. The harness therefore touches up to 8 GiB before each saturated"
                    + " write with uncompressed batches. This covers the short tests, but not the first minute. While"
                    + " the host takes that memory back, the virtual disk can stall, which penalizes Thalweg's syncs.");
        }
        if (!site.lasting()) {
            notes.add("This was a quick run with a fraction of the data"
                    + (site.isQuick() ? ", and without the JVM's optimizing compiler." : "."));
        }
        systems.forEach(system -> notes.addAll(system.notes()));
        return notes;
    }
}
