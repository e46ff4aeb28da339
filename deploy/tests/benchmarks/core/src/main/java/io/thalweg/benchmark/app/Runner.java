package io.thalweg.benchmark.app;

import io.thalweg.benchmark.cluster.Fleet;
import io.thalweg.benchmark.cluster.SystemUnderTest;
import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.load.Workload;
import io.thalweg.benchmark.load.Workload.Span;
import io.thalweg.benchmark.plan.Catalogue;
import io.thalweg.benchmark.plan.Scenario;
import io.thalweg.benchmark.plan.Section;
import io.thalweg.benchmark.plan.Step;
import io.thalweg.benchmark.plan.Timing;
import io.thalweg.benchmark.report.Results;
import io.thalweg.benchmark.report.Results.Note;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the steps of a plan on warm clusters. A failed step is recorded, and the run continues. Used by one thread. */
final class Runner {
    private static final int MAX_WAIT_SECONDS = 10;

    private final Fleet fleet;
    private final Catalogue catalogue;
    private final Timing timing;
    private final Results results;
    private final String suffix;
    private final Set<WarmUp> warm = new HashSet<>();
    private final Set<String> failedWarmUps = new HashSet<>();
    private int topics;

    /** A warm-up lasts as long as the processes that ran it. */
    private record WarmUp(List<Long> pids, String scenario) {}

    /** @param suffix appended to the titles of the systems in the results */
    Runner(Fleet fleet, Catalogue catalogue, Timing timing, Results results, String suffix) {
        this.fleet = fleet;
        this.catalogue = catalogue;
        this.timing = timing;
        this.results = results;
        this.suffix = suffix;
    }

    /**
     * Runs the steps that are not yet in the results.
     *
     * @param late whether the time is up; then only the failover steps still run, which are short and must be last
     * @return whether no step failed
     */
    boolean run(List<Step> plan, BooleanSupplier late) throws IOException, InterruptedException {
        List<Step> steps = plan.stream()
                .filter(step -> !results.has(
                        title(step), step.attempt(), step.scenario().name()))
                .toList();
        boolean succeeded = true;
        for (int index = 0; index < steps.size(); index++) {
            Step step = steps.get(index);
            String label = (index + 1) + "/" + steps.size() + " " + step;
            if (late.getAsBoolean() && step.scenario().section() != Section.FAILOVER) {
                log(label + ": skipped, because the time is up");
                continue;
            }
            try {
                warmUp(step, steps.subList(index, steps.size()));
                log(label + ": " + summary(step, measure(step)));
            } catch (IOException e) {
                succeeded = false;
                log(label + ": FAILED: " + e.getMessage());
                results.note(
                        Note.PROBLEM,
                        "A measurement of `" + step.scenario().name() + "` on " + title(step) + " failed.");
            }
        }
        return succeeded;
    }

    private String title(Step step) {
        return step.system().title() + suffix;
    }

    /**
     * Runs the missing warm-ups of a step, also for the other systems that will need them. Otherwise, a later warm-up
     * could make a shared JVM recompile code between two tries.
     */
    private void warmUp(Step step, List<Step> remaining) throws IOException, InterruptedException {
        if (timing.warmUp() == 0) {
            return;
        }
        for (Scenario scenario : catalogue.warmUps(step)) {
            List<SystemUnderTest> systems = remaining.stream()
                    .filter(later -> catalogue.warmUps(later).contains(scenario))
                    .map(Step::system)
                    .distinct()
                    .toList();
            for (SystemUnderTest system : systems) {
                warmUp(system, scenario);
            }
            if (failedWarmUps.contains(label(step.system(), scenario))) {
                throw new IOException(label(step.system(), scenario) + " has failed");
            }
        }
    }

    private void warmUp(SystemUnderTest system, Scenario scenario) throws InterruptedException {
        String label = label(system, scenario);
        try {
            if (!failedWarmUps.contains(label) && warm.add(new WarmUp(fleet.start(system), scenario.name()))) {
                log(label);
                fleet.run(system, workload(system, scenario, new Span(0, timing.warmUpSeconds(system))));
            }
        } catch (IOException e) {
            failedWarmUps.add(label);
            log(label + ": FAILED: " + e.getMessage());
        }
    }

    private static String label(SystemUnderTest system, Scenario scenario) {
        return "the warm-up of " + system.title() + " with " + scenario.name();
    }

    private Map<Metric, Double> measure(Step step) throws IOException, InterruptedException {
        Scenario scenario = step.scenario();
        if (scenario.section().needsNewBrokers()) {
            fleet.stop(step.system().brokers());
        }
        fleet.awaitIdle(Duration.ofSeconds(Math.min(MAX_WAIT_SECONDS, timing.warmUp())));
        Map<Metric, Double> figures =
                fleet.run(step.system(), workload(step.system(), scenario, timing.span(scenario)));
        results.add(title(step), step.attempt(), scenario.name(), figures);
        if (figures.getOrDefault(Metric.FAILED_RECORDS, 0.0) > 0) {
            results.note(Note.PROBLEM, "Some records failed in `" + scenario.name() + "` on " + title(step) + ".");
        }
        return figures;
    }

    /** Each job has its own topic name, because Kafka deletes a topic in the background. */
    private Workload workload(SystemUnderTest system, Scenario scenario, Span span) {
        topics++;
        return scenario.workload(system, scenario.name() + "-" + topics, span);
    }

    private static String summary(Step step, Map<Metric, Double> figures) {
        return Stream.concat(step.scenario().section().metrics().stream(), Metric.conditions().stream())
                .filter(figures::containsKey)
                .map(metric -> String.format(Locale.ROOT, "%s %.2f", metric.title(), figures.get(metric)))
                .collect(Collectors.joining("; "));
    }

    static void log(String text) {
        System.out.println(LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.SECONDS) + " " + text);
    }
}
