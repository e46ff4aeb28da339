package io.thalweg.system.availability;

import io.thalweg.client.api.admin.DegradedBroker;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;

/** Measures situations on one cluster, which it restores before each. Used by one thread. */
record SickRun(BrokerSet brokers, MeasuredCluster cluster, TimedLoad load, Duration limit, SickResults results) {
    private static final int WINDOW_SECONDS = 5;
    private static final int SETTLING_SECONDS = 10;
    /** The end of the third pause or stall, plus one second. */
    private static final int CYCLES_SECONDS = 24;

    void measure(Situation situation) {
        if (situation == Situation.ALL_DISKS_SLOW && !(cluster instanceof MeasuredThalweg)) {
            return;
        }
        restore();
        BrokerProcess leader = brokers.broker(cluster.metadataLeader());
        BrokerProcess victim =
                situation.hitsMetadataLeader() ? leader : brokers.except(leader).get(0);
        String title = situation.title();
        switch (situation) {
            case LOSSY_LINK, SLOW_SYNCS -> {
                results.add(title, "p99 before", load.percentile(99, 0, WINDOW_SECONDS, limit));
                during(
                        situation,
                        victim,
                        "p99 after 10 s",
                        () -> load.percentile(99, SETTLING_SECONDS, SETTLING_SECONDS + WINDOW_SECONDS, limit));
            }
            case PAUSES, STALLS ->
                during(
                        situation,
                        victim,
                        "max after the first",
                        () -> load.percentile(100, SETTLING_SECONDS, CYCLES_SECONDS, limit));
            case ALL_DISKS_SLOW ->
                countReactions(title, () -> {
                    brokers.all().forEach(broker -> situation.sickness().inject(brokers, broker));
                    load.percentile(100, 0, SETTLING_SECONDS, limit);
                });
            default -> during(situation, victim, "max", this::maxLatency);
        }
        if (situation == Situation.SLOW_SYNCS) {
            brokers.except(leader).get(1).kill();
            results.add("then a second broker crashes", "max", maxLatency());
            restore();
            results.add("then a second broker crashes", "records lost", load.lost());
        }
        brokers.heal();
    }

    void saturate(MeasuredThalweg thalweg, int minutes) {
        restore();
        String title = minutes + " min of saturation";
        countReactions(title, () -> results.add(title, "records/s", thalweg.saturate(Duration.ofMinutes(minutes))));
    }

    private double maxLatency() {
        return load.percentile(100, 0, WINDOW_SECONDS, limit);
    }

    private void during(Situation situation, BrokerProcess victim, String figure, DoubleSupplier measurement) {
        System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + situation + " of " + victim);
        situation.sickness().inject(brokers, victim);
        results.add(situation.title(), figure, measurement.getAsDouble());
        if (cluster instanceof MeasuredThalweg thalweg) {
            List<DegradedBroker> degraded = new ArrayList<>();
            Patience.until(limit, () -> {
                degraded.addAll(thalweg.degraded());
                return true;
            });
            System.out.println("degraded: " + degraded);
            results.addDiagnosis(
                    situation.title(),
                    degraded.size() == 1 && situation.sickness().explains(degraded.get(0), victim));
        }
    }

    /** Counts log lines, because polling would miss a short fencing. */
    private void countReactions(String title, Runnable action) {
        long demotions = logged("Demoted broker");
        long fencings = logged("Fenced broker");
        action.run();
        results.add(title, "demotions", (double) (logged("Demoted broker") - demotions));
        results.add(title, "fencings", (double) (logged("Fenced broker") - fencings));
    }

    private long logged(String text) {
        return brokers.all().stream()
                .flatMap(broker -> broker.said().lines())
                .filter(line -> line.contains(text))
                .count();
    }

    /** Also waits until the producer has no backlog. */
    private void restore() {
        brokers.heal();
        Patience.await(
                "a healthy cluster",
                MeasuredCluster.LIMIT,
                () -> cluster.restore() && load.percentile(100, 0, 1, limit) < 1_000 && cluster.restore());
    }
}
