package io.thalweg.cli.mirror.staging;

import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.Numbering;
import io.thalweg.cli.copy.Numbering.LostTail;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.model.LostNumbers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Skips the numbers that a standby's source may have issued after the cuts. A cut is applied if an earlier promotion
 * has skipped its numbers, or if a mirror has ended at it; only the operator knows whether the source then went on.
 */
public final class PromotedNumbers {
    /** Why a promotion has skipped nothing. */
    public static final String PLANNED =
            "the last cut was already applied, as after `mirror --until-end`; if the source"
                    + " accepted records after it, run the command again with --skip-offsets before applications write";

    private PromotedNumbers() {}

    /** @param cuts of a standby that no earlier promotion has sealed */
    static void requireChoice(List<StoredCut> cuts, Numbering numbering) {
        if (!numbering.isChosen() && !cuts.stream().allMatch(PromotedNumbers::mayHaveLost)) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "SOURCE_END_UNKNOWN",
                    "the last copy of some topics is from `mirror --until-end`, and the source may have issued more"
                            + " offsets since",
                    "add --reuse-offsets if the producers of all copied topics had stopped before their last copy;"
                            + " otherwise, or if in doubt, add --skip-offsets");
        }
    }

    /** Call it after the cuts are published, and before they are marked as applied. */
    static void skip(List<StoredCut> cuts, ThalwegClient client, Numbering numbering, CopyReport report) {
        // The cut of a topic that the source has deleted is never applied by a mirror.
        List<StoredCut> live = cuts.stream().filter(cut -> !cut.isRetired()).toList();
        boolean planned = !live.isEmpty() && live.stream().noneMatch(PromotedNumbers::mayHaveLost);
        List<StoredCut> open = cuts.stream()
                .filter(cut -> numbering.applies(!planned && mayHaveLost(cut)))
                .toList();
        if (open.isEmpty() && !cuts.isEmpty()) {
            cuts.stream()
                    .flatMap(cut -> cut.logs().stream())
                    .limit(1)
                    .filter(log ->
                            client.copying().ends(log.name()).logEnd() - knownEnd(log) >= LostNumbers.MIN_OFFSETS)
                    .forEach(log -> numbering.wereSkipped());
            return;
        }
        long now = System.currentTimeMillis();
        var lost = new LostNumbers(
                now - open.stream().mapToLong(StoredCut::timeMillis).min().orElse(now));
        List<LostTail> tails = new ArrayList<>(uncovered(cuts, client, lost.withUnknownLag()));
        open.forEach(cut -> tails.addAll(tails(cut, now)));
        numbering.skipOffsets(client, tails, report::note);
        cuts.stream()
                .filter(cut -> !open.contains(cut))
                .forEach(cut -> report.note("this run skips no offsets of these topics, because their cut was already"
                        + " applied: " + String.join(", ", cut.topics())));
        numbering.skipSchemas(client, lost, report);
    }

    public static boolean mayHaveLost(StoredCut cut) {
        return cut.state() != StoredCut.State.APPLIED;
    }

    public static List<LostTail> tails(StoredCut cut, long nowMillis) {
        var sinceCut = new LostNumbers(nowMillis - cut.timeMillis());
        LostNumbers lost = cut.state() == StoredCut.State.ANNOUNCED ? sinceCut.withUnknownLag() : sinceCut;
        return cut.logs().stream()
                .map(log -> new LostTail(log.name(), knownEnd(log), lost))
                .toList();
    }

    private static long knownEnd(StoredCut.Log log) {
        return Math.max(log.content().end(), log.checkpoint().targetEnd());
    }

    /** The logs that a mirror has written, and that are in no cut. */
    private static List<LostTail> uncovered(List<StoredCut> cuts, ThalwegClient client, LostNumbers lost) {
        Set<LogName> covered = cuts.stream()
                .flatMap(cut -> cut.logs().stream())
                .map(StoredCut.Log::name)
                .collect(Collectors.toSet());
        Map<String, UUID> ids = new HashMap<>();
        client.copying().topics().forEach(topic -> ids.put(topic.name(), topic.topicId()));
        List<LostTail> tails = new ArrayList<>();
        client.copying()
                .positions(SourceCluster.CHECKPOINT_GROUPS + MirrorTarget.JOB, ids)
                .forEach((partition, checkpoint) -> {
                    UUID id = ids.get(partition.topic());
                    if (id != null && !covered.contains(new LogName(partition, id))) {
                        tails.add(new LostTail(new LogName(partition, id), checkpoint.offset(), lost));
                    }
                });
        return tails;
    }
}
