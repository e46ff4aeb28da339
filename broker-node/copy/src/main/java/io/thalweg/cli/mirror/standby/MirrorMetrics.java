package io.thalweg.cli.mirror.standby;

import io.thalweg.broker.net.http.HttpEndpoints;
import io.thalweg.broker.net.http.Readiness;
import io.thalweg.cli.copy.RetryNotes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The state of a continuous mirror, as a page for Prometheus. Thread-safe. */
public final class MirrorMetrics implements AutoCloseable {
    /** Only the topics that lag most have their own series. */
    private static final int MAX_TOPICS = 100;

    private static final long NEVER = Long.MIN_VALUE;

    private final LongSupplier wallMillis;
    private final AtomicLong cutMillis = new AtomicLong(NEVER);
    private final AtomicLong records = new AtomicLong();
    private volatile long accessMillis = NEVER;
    private volatile @Nullable Map<String, Long> lag;
    private volatile Map<String, String> behind = Map.of();
    private volatile int withheld;
    private volatile @Nullable RetryNotes retries;
    private volatile @Nullable HttpEndpoints port;

    public MirrorMetrics(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    public void serve(InetSocketAddress address) throws IOException {
        port = HttpEndpoints.start(address, null, Readiness::serving, this::page);
    }

    /** Creates the notes whose outages the page shows. */
    public RetryNotes retryNotes(Consumer<String> notes) {
        var created = new RetryNotes(notes, System::nanoTime);
        retries = created;
        return created;
    }

    /** The target has all of a cut that was requested at this time. */
    public void cutCompleted(long takenAtMillis) {
        cutMillis.accumulateAndGet(takenAtMillis, Math::max);
    }

    /** Sets the number of offsets that the source has and the target lacks, by topic. */
    public void lag(Map<String, Long> byTopic) {
        lag = Map.copyOf(byTopic);
    }

    /** Sets the topics that the cuts leave out, each with its reason. */
    void behind(Map<String, String> reasons) {
        behind = new TreeMap<>(reasons);
    }

    /** Sets the number of copies that have kept a higher retention than their source. */
    void withheld(int topics) {
        withheld = topics;
    }

    /** Adds to the number of copied records. */
    public void copied(long count) {
        records.addAndGet(count);
    }

    void accessFollowed() {
        accessMillis = wallMillis.getAsLong();
    }

    String page() {
        var page = new StringBuilder();
        add(
                page,
                "cut_age_seconds",
                "Age of the last complete cut, which is what a failover can lose; +Inf before the first",
                Map.of("", age(cutMillis.get())));
        add(page, "records_total", "Records that this process has copied", Map.of("", records.get()));
        Map<String, Long> byTopic = lag;
        if (byTopic != null) {
            long total = byTopic.values().stream().mapToLong(Long::longValue).sum();
            add(
                    page,
                    "lag_records",
                    "Offsets that the target lacks, including markers and aborted records",
                    Map.of("", total));
            Map<String, Long> largest = new TreeMap<>();
            byTopic.entrySet().stream()
                    .sorted(Map.Entry.<String, Long>comparingByValue()
                            .reversed()
                            .thenComparing(Map.Entry.comparingByKey()))
                    .limit(MAX_TOPICS)
                    .forEach(topic -> largest.put("{topic=\"" + topic.getKey() + "\"}", topic.getValue()));
            add(page, "topic_lag_records", "Offsets that the target lacks, for the 100 topics that lag most", largest);
        }
        addTopicsBehind(page);
        add(
                page,
                "topics_keeping_more",
                "Copies that have kept a higher retention than the source",
                Map.of("", withheld));
        RetryNotes outages = retries;
        if (outages != null) {
            Map<String, Integer> failing = new TreeMap<>();
            for (RetryNotes.Side side : RetryNotes.Side.values()) {
                failing.put("{side=\"" + side.label() + "\"}", outages.isFailing(side) ? 1 : 0);
            }
            add(
                    page,
                    "failing",
                    "1 while requests to a side are retried: source, target, registry, or copy if it is unknown",
                    failing);
        }
        if (accessMillis != NEVER) {
            add(
                    page,
                    "access_age_seconds",
                    "With --follow-access, the time since the target's access was last up to date",
                    Map.of("", age(accessMillis)));
        }
        return page.toString();
    }

    private void addTopicsBehind(StringBuilder page) {
        Map<String, String> reasons = behind;
        Map<String, Integer> named = new TreeMap<>();
        reasons.entrySet().stream()
                .limit(MAX_TOPICS)
                .forEach(topic ->
                        named.put("{topic=\"" + topic.getKey() + "\",reason=\"" + topic.getValue() + "\"}", 1));
        add(
                page,
                "topics_behind",
                "Topics of the source that the cuts leave out; the age of the cut does not cover them",
                Map.of("", reasons.size()));
        add(page, "topic_behind", "1 for a topic that the cuts leave out, for at most 100", named);
    }

    private String age(long sinceMillis) {
        return sinceMillis == NEVER
                ? "+Inf"
                : Double.toString(Math.max(0, wallMillis.getAsLong() - sinceMillis) / 1000.0);
    }

    private static void add(StringBuilder page, String suffix, String help, Map<String, ?> byLabels) {
        String name = "thalweg_mirror_" + suffix;
        page.append("# HELP " + name + " " + help + "\n");
        page.append("# TYPE " + name + (name.endsWith("_total") ? " counter\n" : " gauge\n"));
        byLabels.forEach((labels, value) -> page.append(name + labels + " " + value + "\n"));
    }

    @Override
    public void close() {
        HttpEndpoints open = port;
        if (open != null) {
            open.close();
        }
    }
}
