package io.thalweg.benchmark.plan;

import io.thalweg.benchmark.cluster.SystemUnderTest;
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
     * Returns the steps for the performance page, the most important first. There are two exceptions: the long write
     * comes first because it also extends the warm-up, and the kill comes last because it ends the cluster.
     *
     * @param tries of the headline rows; the others have one
     */
    public static List<Step> published(
            Catalogue catalogue,
            SystemUnderTest thalweg,
            SystemUnderTest kafka,
            SystemUnderTest port,
            SystemUnderTest nats,
            int tries) {
        Plan plan = new Plan(catalogue);
        List<SystemUnderTest> pair = List.of(thalweg, kafka);
        List<SystemUnderTest> withPort = List.of(thalweg, kafka, port);
        plan.add("day", pair, 1);
        for (int attempt = 1; attempt <= tries; attempt++) {
            plan.add("large-1kb-12p", withPort, attempt);
            plan.add("produce-1kb-12p", List.of(thalweg, kafka, nats), attempt);
            plan.add("consume-hot-1kb", List.of(thalweg, kafka, port, nats), attempt);
            plan.add("latency-1000", List.of(thalweg, kafka, nats), attempt);
        }
        for (String name : List.of("large-1kb-1p", "large-1kb-12p-zstd", "large-1kb-12p-os")) {
            plan.add(name, pair, 1);
        }
        plan.add("produce-1kb-12p", List.of(port), 1);
        plan.add("transactions", withPort, 1);
        for (String name : List.of("consume-behind", "mixed-retention", "consume-cold-1kb", "consume-cold-1000p")) {
            plan.add(name, pair, 1);
        }
        plan.add("idle-consumer", List.of(port, kafka), 1);
        plan.add("kill-leader", pair, 1);
        return plan.steps;
    }

    private void add(String name, List<SystemUnderTest> systems, int attempt) {
        catalogue.named(List.of(name)).forEach(scenario -> add(scenario, systems, attempt));
    }

    private void add(Scenario scenario, List<SystemUnderTest> systems, int attempt) {
        List<SystemUnderTest> order = new ArrayList<>(systems);
        if (attempt % 2 == 0) {
            Collections.reverse(order);
        }
        order.stream().filter(scenario::runsOn).forEach(system -> steps.add(new Step(scenario, system, attempt)));
    }
}
