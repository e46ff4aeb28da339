package io.thalweg.cli.mirror.standby;

import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.Progress;
import io.thalweg.cli.terminal.Terminal;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Tells the terminal and the metrics how far a mirror has come. Only {@link #copied} is for any thread. */
public final class MirrorTally implements AutoCloseable {
    private final Terminal terminal;
    private final MirrorMetrics metrics;
    private final @Nullable Progress progress;
    private final AtomicLong records = new AtomicLong();
    private long notedRecords;
    private boolean hasCut;
    private Runnable onStart = () -> {};

    public MirrorTally(Terminal terminal, MirrorMetrics metrics, boolean continuous) {
        this.terminal = terminal;
        this.metrics = metrics;
        this.progress = continuous ? null : terminal.progress("mirror", -1);
    }

    void accessFollowed() {
        metrics.accessFollowed();
    }

    /** Runs the action once, after the topics are prepared and before any record is copied. */
    void onStart(Runnable action) {
        onStart = action;
    }

    public void started(int topics) {
        onStart.run();
        onStart = () -> {};
        if (progress == null) {
            terminal.note("mirroring " + topics + " topics; if stopped, the next run resumes from the same position");
        }
    }

    public void copied(long count) {
        metrics.copied(count);
        long total = records.addAndGet(count);
        if (progress != null) {
            progress.to(total);
        }
    }

    public long records() {
        return records.get();
    }

    public void phase(String text) {
        if (progress != null) {
            progress.phase(text);
        }
    }

    public void lag(Map<String, Long> byTopic) {
        metrics.lag(byTopic);
    }

    /** @param aside the error reason of each topic that is set aside */
    public void behind(Map<String, String> aside, Set<String> offline) {
        Map<String, String> reasons = new HashMap<>(aside);
        offline.forEach(topic -> reasons.putIfAbsent(topic, "UNAVAILABLE"));
        metrics.behind(reasons);
    }

    public void withheld(Set<String> topics) {
        metrics.withheld(topics.size());
    }

    public void completed(Cut cut) {
        metrics.cutCompleted(cut.requestedMillis());
        if (progress == null && !hasCut) {
            terminal.note("the first cut is complete");
        }
        hasCut = true;
    }

    public void noteRecords() {
        long total = records.get();
        if (total > notedRecords) {
            terminal.note(Amount.count(total - notedRecords) + " more records copied");
        }
        notedRecords = total;
    }

    @Override
    public void close() {
        if (progress != null) {
            progress.close();
        }
    }
}
