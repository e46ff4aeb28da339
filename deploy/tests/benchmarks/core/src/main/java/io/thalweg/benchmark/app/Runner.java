package io.thalweg.benchmark.app;

import io.thalweg.benchmark.cluster.BrokerSetup;
import io.thalweg.benchmark.cluster.Fleet;
import io.thalweg.benchmark.cluster.SystemUnderTest;
import io.thalweg.benchmark.load.CpuTime;
import io.thalweg.benchmark.load.FreeMemory;
import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.load.Workload;
import io.thalweg.benchmark.load.Workload.Span;
import io.thalweg.benchmark.plan.Catalogue;
import io.thalweg.benchmark.plan.Scenario;
import io.thalweg.benchmark.plan.Section;
import io.thalweg.benchmark.plan.SteadyState;
import io.thalweg.benchmark.plan.Step;
import io.thalweg.benchmark.plan.Timing;
import io.thalweg.benchmark.report.Results;
import io.thalweg.benchmark.report.Results.Note;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the steps of a plan on warm clusters. A failed step is recorded, and the run continues. Used by one thread. */
final class Runner {
    private static final int MAX_WAIT_SECONDS = 5;

    /** Without a higher priority, hundreds of busy threads would starve the JIT compilers during a warm-up. */
    private static final int COMPILER_NICE = -7;

    private final Fleet fleet;
    private final Catalogue catalogue;
    private final Timing timing;
    private final Results results;
    private final String suffix;
    private final Set<WarmUp> warm = new HashSet<>();
    private final Map<String, Integer> failedWarmUps = new HashMap<>();
    private final Set<Step> abandoned = new HashSet<>();
    private int topics;

    /** A warm-up lasts as long as the processes that ran it. */
    private record WarmUp(List<Long> pids, String label) {}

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
            succeeded &= attempt(label, steps.subList(index, steps.size()));
        }
        return succeeded;
    }

    /**
     * Runs the first of the remaining steps, and returns false if it failed. A short step is repeated once, because a
     * missing try costs its row the ratio. After the failure of a long step, its other tries are skipped.
     */
    private boolean attempt(String label, List<Step> remaining) throws IOException, InterruptedException {
        Step step = remaining.get(0);
        Scenario scenario = step.scenario();
        Optional<String> obstacle = step.system().obstacle(workload(step.system(), scenario, timing.span(scenario)));
        if (obstacle.isPresent()) {
            log(label + ": not run: " + obstacle.get());
            results.missing(title(step), scenario.name(), Results.Gap.NOT_RUN, obstacle.get());
            return true;
        }
        Step anyTry = new Step(scenario, step.system(), 0);
        boolean isLong = scenario.section().needsNewBrokers() || scenario.section() == Section.DAY;
        for (int left = isLong ? 1 : 2; left > 0 && !abandoned.contains(anyTry); left--) {
            try {
                fleet.retain(reused(remaining), scenario.kind());
                warmUp(step, remaining);
                log(label + ": " + summary(scenario, measure(step)));
                return true;
            } catch (IOException e) {
                log(label + ": FAILED: " + e.getMessage());
                String cause = String.valueOf(e.getMessage()).split("[:;\n]", 2)[0];
                results.missing(title(step), scenario.name(), Results.Gap.FAILED, cause);
            }
        }
        abandoned.add(anyTry);
        return false;
    }

    /** Returns the systems that will use their current brokers again. */
    private static List<SystemUnderTest> reused(List<Step> remaining) {
        Set<BrokerSetup> replaced = new HashSet<>();
        List<SystemUnderTest> systems = new ArrayList<>();
        for (Step step : remaining) {
            if (step.scenario().section().needsNewBrokers()) {
                replaced.add(step.system().brokers());
            } else if (!replaced.contains(step.system().brokers())) {
                systems.add(step.system());
            }
        }
        return systems;
    }

    private String title(Step step) {
        return step.system().title() + suffix;
    }

    /**
     * Runs the missing warm-ups of a step, also for the other systems of the same scenario. Otherwise, a later warm-up
     * could make a shared JVM recompile code between two tries.
     */
    private void warmUp(Step step, List<Step> remaining) throws IOException, InterruptedException {
        if (timing.warmUp() == 0) {
            return;
        }
        for (Scenario scenario : catalogue.warmUps(step)) {
            List<SystemUnderTest> systems = remaining.stream()
                    .takeWhile(later -> later.scenario().equals(step.scenario()))
                    .map(Step::system)
                    .distinct()
                    .toList();
            for (SystemUnderTest system : systems) {
                warmUp(system, scenario);
            }
            if (failedWarmUps.getOrDefault(label(step.system(), scenario), 0) > 0) {
                throw new IOException(label(step.system(), scenario) + " has failed");
            }
        }
    }

    private void warmUp(SystemUnderTest system, Scenario scenario) throws InterruptedException {
        String label = label(system, scenario);
        try {
            if (failedWarmUps.getOrDefault(label, 0) > 1) {
                return;
            }
            WarmUp warmUp = new WarmUp(fleet.start(system), label);
            if (!warm.contains(warmUp) && !runUntilSteady(system, scenario, warmUp.pids())) {
                results.note(
                        Note.WARM_UP,
                        system.title() + suffix + " was not yet steady when its warm-up with `" + scenario.name()
                                + "` reached the time limit.");
            }
            warm.add(warmUp);
            failedWarmUps.remove(label);
        } catch (IOException e) {
            failedWarmUps.merge(label, 1, Integer::sum);
            log(label + ": FAILED: " + e.getMessage());
        }
    }

    private boolean runUntilSteady(SystemUnderTest system, Scenario scenario, List<Long> pids)
            throws IOException, InterruptedException {
        SteadyState state = new SteadyState();
        // Connecting hundreds of producers or writing all keys takes seconds, so they get fewer and longer rounds.
        boolean startsSlowly =
                scenario.section() == Section.SINGLE || scenario.kind().isLookup();
        Span round = timing.round(startsSlowly ? 2 : 1);
        try {
            for (int seconds = 0; seconds < timing.warmUp(); seconds += round.seconds()) {
                CpuTime.reniceCompilers(pids, COMPILER_NICE);
                Workload workload = workload(system, scenario, round);
                if (workload.kind() == Workload.Kind.CONSUME_HOT) {
                    // Each round has to write its topic first.
                    workload = workload.withTotalBytes(workload.records().totalBytes() / 4);
                }
                Map<Metric, Double> figures = new EnumMap<>(Metric.class);
                fleet.run(system, workload, figures);
                log(label(system, scenario) + ": " + summary(scenario, figures));
                if (scenario.section().runsPrograms() || state.add(figures)) {
                    return true;
                }
            }
            return false;
        } finally {
            CpuTime.reniceCompilers(pids, 0);
        }
    }

    private static String label(SystemUnderTest system, Scenario scenario) {
        return "the warm-up of " + system.title() + " with " + scenario.name();
    }

    private Map<Metric, Double> measure(Step step) throws IOException, InterruptedException {
        Scenario scenario = step.scenario();
        fleet.awaitIdle(Duration.ofSeconds(Math.min(MAX_WAIT_SECONDS, timing.warmUp())));
        Map<Metric, Double> figures = new EnumMap<>(Metric.class);
        if (scenario.fillsPageCache() && timing.warmsUpMemory()) {
            fleet.awaitDiskSpace();
            figures.put(Metric.MEMORY_WARM_UP, FreeMemory.touch());
        }
        try {
            fleet.run(step.system(), workload(step.system(), scenario, timing.span(scenario)), figures);
        } catch (IOException e) {
            if (scenario.section() == Section.SCALE || scenario.section() == Section.DAY) {
                // The phases before the failure are valid.
                results.add(title(step), step.attempt(), scenario.name(), figures);
            }
            throw e;
        }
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

    private static String summary(Scenario scenario, Map<Metric, Double> figures) {
        return Stream.concat(scenario.section().metrics().stream(), Metric.conditions().stream())
                .filter(figures::containsKey)
                .map(metric -> String.format(Locale.ROOT, "%s %.2f", metric.title(), figures.get(metric)))
                .collect(Collectors.joining("; "));
    }

    static void log(String text) {
        System.out.println(LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.SECONDS) + " " + text);
    }
}
