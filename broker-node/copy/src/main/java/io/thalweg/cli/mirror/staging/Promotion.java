package io.thalweg.cli.mirror.staging;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.copy.StoredLogs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Ends a standby at its last complete cuts, without the source. After any failure, another run continues the work. */
public final class Promotion {
    /** The cluster that is promoted. */
    public interface Standby {
        /** Returns the ids of those of these topics that exist. */
        Set<UUID> existing(Set<String> topics);

        /** Returns when the brokers accept no more changes from mirrors. */
        void fence();

        /** Does the work for each log, in any order. */
        void forEach(List<StoredCut.Log> logs, Consumer<StoredCut.Log> work);

        void place(ReaderPositions positions, Map<TopicPartition, TargetLog> logs);
    }

    private static final int READ_BYTES = 4 << 20;
    private static final int MAX_NAMES = 10;

    private final StoredLogs logs;
    private final HiddenTopics topics;
    private final CutRegister register;
    private final Standby standby;
    private final TransferSizes sizes;

    public Promotion(StoredLogs logs, HiddenTopics topics, CutRegister register, Standby standby, TransferSizes sizes) {
        this.logs = logs;
        this.topics = topics;
        this.register = register;
        this.standby = standby;
        this.sizes = sizes;
    }

    /**
     * Returns the cuts at which the standby has ended.
     *
     * @param force whether to accept topics without a complete cut
     * @param afterPublishing gets the cuts before they are marked as applied, so an interrupted call is repeated
     */
    public List<StoredCut> run(boolean force, Consumer<List<StoredCut>> afterPublishing) {
        if (!force) {
            requireComplete(existing(register.known()));
        }
        standby.fence();
        // A commit whose request has timed out could still take effect, but not after this write.
        List<StoredCut> cuts = existing(register.update(state -> new StandbyState(true, state.cuts())));
        if (!force) {
            requireComplete(cuts);
        }
        cuts.stream().filter(cut -> cut.state() == StoredCut.State.COMMITTED).forEach(this::apply);
        afterPublishing.accept(cuts);
        register.update(state -> new StandbyState(
                true, state.cuts().stream().map(StoredCut::applied).toList()));
        return cuts;
    }

    private List<StoredCut> existing(StandbyState state) {
        List<StoredCut> cuts = new ArrayList<>();
        for (StoredCut cut : state.cuts()) {
            Set<UUID> ids = standby.existing(cut.topics());
            StoredCut left = cut.only(log -> ids.contains(log.name().topicId()));
            if (!left.logs().isEmpty() || cut.logs().isEmpty()) {
                cuts.add(left);
            }
        }
        return cuts;
    }

    private static void requireComplete(List<StoredCut> cuts) {
        incompleteness(cuts).ifPresent(cause -> {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "NO_COMPLETE_CUT",
                    cause,
                    "check that this cluster is the standby, and let its mirror catch up; if the source is lost, add --force to accept missing records and offsets, and parts of transactions");
        });
    }

    public static Optional<String> incompleteness(List<StoredCut> cuts) {
        if (cuts.isEmpty()) {
            return Optional.of("no mirror has completed a cut in this cluster");
        }
        List<String> names = cuts.stream()
                .filter(cut -> cut.state() == StoredCut.State.ANNOUNCED)
                .flatMap(cut -> cut.topics().stream())
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("the first copy of " + Amount.of(names.size(), "topic") + " is not complete, such as "
                        + String.join(", ", names.subList(0, Math.min(MAX_NAMES, names.size()))));
    }

    private void apply(StoredCut cut) {
        Map<TopicPartition, TargetLog> copies = new ConcurrentHashMap<>();
        standby.forEach(cut.logs(), log -> copies.put(log.name().partition(), rollForward(log)));
        standby.place(cut.positions(), copies);
    }

    private TargetLog rollForward(StoredCut.Log log) {
        Checkpoint from = log.checkpoint();
        var copy = new TargetLog(logs, log.name(), UUID.fromString(from.source()), from, true, sizes);
        long end = log.content().end();
        if (from.done() < end) {
            copy.catchUp();
            var staged = new StagedLog(logs, topics, copy);
            staged.findEnd();
            while (copy.checkpoint().done() < end) {
                staged.publish(log.content().mask(staged.read(copy.checkpoint().done(), end, READ_BYTES)));
            }
        }
        return copy;
    }
}
