package io.thalweg.broker.simulation.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.thalweg.broker.simulation.SimClock;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/**
 * Runs a scenario on many seeds. The properties {@code PREFIX.seeds} and {@code PREFIX.first} select them, and
 * {@code PREFIX.seed} replays one with a trace.
 */
public final class Seeds {
    private static final double SCALE = Double.parseDouble(System.getProperty("thalweg.simulation.scale", "1"));
    private static final long MAX_SEEDS_FOR_SITUATIONS = 5_000;

    private final String prefix;
    private final Consumer<SimCluster> scenario;

    /** @param failure null if all invariants held */
    record Result(@Nullable RuntimeException failure, Set<Enum<?>> reached, String trace) {}

    public Seeds(String prefix, Consumer<SimCluster> scenario) {
        this.prefix = prefix;
        this.scenario = scenario;
    }

    /** Expects no violation. A short run continues until it has reached every situation. */
    public void explore(int defaultSeeds, Enum<?>[]... situations) {
        Long replayed = Long.getLong(prefix + ".seed");
        if (replayed != null) {
            Result result = run(replayed, true);
            System.out.println(result.trace());
            check(replayed, result);
            return;
        }
        long first = Long.getLong(prefix + ".first", 1);
        long seeds = Long.getLong(prefix + ".seeds", (long) (defaultSeeds * Math.max(1, SCALE)));
        Set<Enum<?>> missing = new HashSet<>();
        Arrays.stream(situations).forEach(some -> Collections.addAll(missing, some));
        Map<String, Integer> counts = new TreeMap<>();
        long done = 0;
        while (done < seeds || (done < MAX_SEEDS_FOR_SITUATIONS && !missing.isEmpty())) {
            Result result = run(first + done, false);
            check(first + done++, result);
            missing.removeAll(result.reached());
            result.reached().forEach(situation -> counts.merge(situation.name(), 1, Integer::sum));
        }
        System.out.println(done + " seeds: " + counts);
        assertThat(missing).as("situations that no seed has reached").isEmpty();
    }

    private void check(long seed, Result result) {
        if (result.failure() != null) {
            throw new AssertionError("replay with -D" + prefix + ".seed=" + seed, result.failure());
        }
    }

    public void expectRepeatable() {
        for (long seed = 1; seed <= 5; seed++) {
            assertThat(run(seed, true).trace())
                    .isNotEmpty()
                    .isEqualTo(run(seed, true).trace());
        }
    }

    /** Runs one seed; null if all invariants held. */
    public @Nullable RuntimeException failureOf(long seed) {
        return run(seed, false).failure();
    }

    Result run(long seed, boolean tracing) {
        var cluster = new SimCluster(new SimClock(seed, tracing));
        var logging = (LoggerContext) LoggerFactory.getILoggerFactory();
        var filter = new ErrorFilter(cluster);
        logging.addTurboFilter(filter);
        RuntimeException failure = null;
        try {
            scenario.accept(cluster);
        } catch (RuntimeException e) {
            failure = e;
        } finally {
            logging.getTurboFilterList().remove(filter);
        }
        return new Result(failure, cluster.reached, cluster.clock.trace());
    }

    /** The runtimes survive a bug by logging it and reloading their state, so an error in the log fails the run. */
    private static final class ErrorFilter extends TurboFilter {
        private final SimCluster cluster;
        private final Thread thread = Thread.currentThread();

        ErrorFilter(SimCluster cluster) {
            this.cluster = cluster;
        }

        @Override
        public FilterReply decide(
                Marker marker,
                Logger logger,
                Level level,
                @Nullable String format,
                Object[] values,
                @Nullable Throwable thrown) {
            if (!thread.equals(Thread.currentThread())) {
                return FilterReply.NEUTRAL;
            }
            if (level.equals(Level.ERROR) && format != null) {
                var line = MessageFormatter.arrayFormat(format, values);
                cluster.fail(
                        new IllegalStateException(line.getMessage(), thrown == null ? line.getThrowable() : thrown));
            }
            return FilterReply.DENY;
        }
    }
}
