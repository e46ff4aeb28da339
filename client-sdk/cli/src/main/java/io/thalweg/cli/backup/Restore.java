package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.TargetCluster;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.client.api.copy.Copying;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** Writes the logs of a backup into a cluster, as far as it lacks them. Runs once. */
public final class Restore {

    private final Backups backups;
    private final Copying copying;
    private final TargetCluster target;
    private final LongConsumer progress;
    private final AtomicLong bytes = new AtomicLong();

    /** @param progress hears how many bytes of the backup are dealt with */
    public Restore(Backups backups, Copying copying, TargetCluster target, LongConsumer progress) {
        this.backups = backups;
        this.copying = copying;
        this.target = target;
        this.progress = progress;
    }

    public void run(Manifest manifest) {
        backups.inventory().require(manifest);
        List<TopicShape> shapes =
                manifest.topics().stream().map(Manifest.Topic::shape).toList();
        target.check(shapes);
        // Below feature level 3 an election takes an offset, so a topic is created only when its turn has come.
        for (int from = 0; from < shapes.size(); from += Workers.THREADS) {
            int to = Math.min(shapes.size(), from + Workers.THREADS);
            target.prepare(shapes.subList(from, to));
            Workers.each(
                    manifest.topics().subList(from, to).stream()
                            .flatMap(topic -> topic.logs().stream())
                            .toList(),
                    this::write);
            target.saveCheckpoints();
        }
    }

    private void write(Manifest.Log log) {
        TargetLog copy = requireNonNull(target.logs().get(log.name().partition()));
        if (copy.checkpoint().done() < log.end()) {
            copy.catchUp();
            copy.startAt(log.start());
        }
        for (Manifest.Segment segment : log.segments()) {
            if (segment.to() > copy.checkpoint().done()) {
                copy.write(copying.split(log.name(), backups.read(log, segment)).stream()
                        .filter(batch -> batch.nextOffset() > log.start())
                        .toList());
            }
            progress.accept(bytes.addAndGet(segment.bytes()));
        }
    }
}
