package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.Programs;
import io.thalweg.benchmark.load.Workload;
import java.util.List;
import java.util.Optional;

/** A kind of broker together with a client library. Brokers have the ids 1, 2 and 3. */
public interface SystemUnderTest {
    /** Returns its name in tables, which is unique within a run. */
    String title();

    /**
     * Returns what readers of its figures must know about how it runs, in sentences.
     *
     * @throws IllegalArgumentException if the system is not installed
     */
    List<String> notes();

    /** Returns the durability of a topic with default settings. */
    Durability ownDurability();

    /** Whether it can run this workload at all. */
    default boolean can(Workload workload) {
        return true;
    }

    /** Returns the limit of this machine that keeps it from running a workload, if there is one. */
    default Optional<String> obstacle(Workload workload) {
        return Optional.empty();
    }

    /** Returns the workload that it really runs. A change must be mentioned in its {@link #notes}. */
    default Workload adapt(Workload workload) {
        return workload;
    }

    /** Returns its brokers. Systems that return the same object share one cluster. */
    BrokerSetup brokers();

    /** Returns the index of the broker port to which its client connects. */
    default int clientPort() {
        return 0;
    }

    /** Returns the programs that its load generator may start. */
    default Programs programs(Site site, String otherBootstrap) {
        return Variant.DEFAULT.programs(site, otherBootstrap);
    }

    /** Returns the class path and main class of its load generator. Systems with equal values share one process. */
    List<String> load(Site site);
}
