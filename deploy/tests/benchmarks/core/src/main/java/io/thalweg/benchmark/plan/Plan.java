package io.thalweg.benchmark.plan;

import io.thalweg.benchmark.cluster.KafkaPortSystem;
import io.thalweg.benchmark.cluster.KafkaSystem;
import io.thalweg.benchmark.cluster.SystemUnderTest;
import io.thalweg.benchmark.cluster.ThalwegSystem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The order of measurements. The systems take turns, and their order is reversed in every second try, so that a drift
 * in the speed of the machine favors none of them.
 */
public final class Plan {
    private final Catalogue catalogue;
    private final List<Step> steps = new ArrayList<>();

    private Plan(Catalogue catalogue) {
        this.catalogue = catalogue;
    }

    /** Returns the steps for each of the named scenarios on each system that can run it. */
    public static List<Step> of(Catalogue catalogue, List<String> names, List<SystemUnderTest> systems, int tries) {
        Plan plan = new Plan(catalogue);
        for (Scenario scenario : catalogue.named(names)) {
            for (int attempt = 1; attempt <= tries; attempt++) {
                plan.add(scenario, systems, attempt);
            }
        }
        return plan.steps;
    }

    /**
     * Returns the steps for the performance page, in an order that leaves the most useful page if the time runs out.
     * The expensive scenarios get one try each before any of them gets a second one.
     */
    public static List<Step> published(Catalogue catalogue, KafkaSystem kafka, int tries) {
        Plan plan = new Plan(catalogue);
        ThalwegSystem thalweg = new ThalwegSystem();
        SystemUnderTest port = new KafkaPortSystem(thalweg, kafka);
        List<SystemUnderTest> pair = List.of(thalweg, kafka);
        List<SystemUnderTest> withPort = List.of(thalweg, kafka, port);
        // A first minute replaces the clusters, and begins their warm-up for the next steps.
        plan.add(pair, 1, 1, "first-minute");
        plan.add(pair, 1, tries, "single-100b-5min", "single-100b-20x", "single-100b-fsync");
        plan.add(pair, 2, Math.min(2, tries), "first-minute");
        plan.add(pair, 1, tries, "latency-1000", "produce-1kb-12p");
        plan.add(withPort, 1, tries, "large-1kb-12p", "consume-hot-1kb");
        plan.add(pair, 1, tries, "large-1kb-12p-zstd", "large-1kb-12p-os", "consume-cold-1000p", "keys-1kb-1000p");
        plan.add(pair, 1, 1, "stored-100b", "scale-10000p");
        plan.add(pair, 1, tries, "idle");
        plan.add(pair, 2, tries, "scale-10000p", "stored-100b");
        plan.add(pair, 3, tries, "first-minute");
        plan.add(List.of(port, kafka), 1, tries, "transactions-32", "transactions-1");
        plan.add(pair, 1, tries, "queue-8");
        return plan.steps;
    }

    private void add(List<SystemUnderTest> systems, int firstTry, int lastTry, String... names) {
        for (String name : names) {
            // A name such as "idle" also selects a section, whose other scenarios are not published.
            Scenario scenario = catalogue.named(List.of(name)).stream()
                    .filter(each -> each.name().equals(name))
                    .findFirst()
                    .orElseThrow();
            for (int attempt = firstTry; attempt <= lastTry; attempt++) {
                add(scenario, systems, attempt);
            }
        }
    }

    private void add(Scenario scenario, List<SystemUnderTest> systems, int attempt) {
        List<SystemUnderTest> order = new ArrayList<>(systems);
        if (attempt % 2 == 0) {
            Collections.reverse(order);
        }
        order.stream().filter(scenario::runsOn).forEach(system -> steps.add(new Step(scenario, system, attempt)));
    }
}
