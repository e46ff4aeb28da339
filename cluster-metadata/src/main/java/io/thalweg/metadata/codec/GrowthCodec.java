package io.thalweg.metadata.codec;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.GrowthChange;
import io.thalweg.metadata.command.GrowthTerms;
import io.thalweg.metadata.model.KeyMark;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.TopicGrowth;
import io.thalweg.proto.v1.AbsorbPartitions;
import io.thalweg.proto.v1.ChangeGrowth;
import io.thalweg.proto.v1.FencePartitions;
import io.thalweg.proto.v1.StoredGrowth;
import io.thalweg.proto.v1.TopicSplit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The growth of topics to messages and back. Reading throws {@code IllegalArgumentException} for invalid values. */
public final class GrowthCodec {

    private GrowthCodec() {}

    public static List<TopicSplit> writeSplits(List<Split> splits) {
        return splits.stream()
                .map(split -> TopicSplit.newBuilder()
                        .setFormerCount(split.formerCount())
                        .setCount(split.count())
                        .addAllFences(split.fences())
                        .setGapped(split.gapped())
                        .setCopied(split.copied())
                        .build())
                .toList();
    }

    public static List<Split> readSplits(List<TopicSplit> messages) {
        return messages.stream()
                .map(each -> new Split(
                        each.getFormerCount(),
                        each.getCount(),
                        each.getFencesList(),
                        each.getGapped(),
                        each.getCopied()))
                .toList();
    }

    static StoredGrowth write(TopicGrowth growth) {
        StoredGrowth.Builder message = StoredGrowth.newBuilder()
                .setMark(growth.mark().name())
                .setMarkIndex(growth.markIndex())
                .setGrownIndex(growth.grownIndex())
                .addAllSplits(writeSplits(growth.splits()));
        growth.absorbed()
                .forEach((kin, offset) -> message.addAbsorbedBuilder()
                        .setAncestor(kin.ancestor())
                        .setDescendant(kin.descendant())
                        .setOffset(offset));
        return message.build();
    }

    static TopicGrowth read(StoredGrowth message) {
        Map<TopicGrowth.Kin, Long> absorbed = new HashMap<>();
        message.getAbsorbedList()
                .forEach(each ->
                        absorbed.put(new TopicGrowth.Kin(each.getAncestor(), each.getDescendant()), each.getOffset()));
        return new TopicGrowth(
                KeyMark.valueOf(message.getMark()),
                message.getMarkIndex(),
                message.getGrownIndex(),
                readSplits(message.getSplitsList()),
                absorbed);
    }

    static io.thalweg.proto.v1.GrowthTerms write(GrowthTerms terms) {
        return io.thalweg.proto.v1.GrowthTerms.newBuilder()
                .setKind(terms.kind().name())
                .setMarkIndex(terms.markIndex())
                .addAllSplits(writeSplits(terms.splits()))
                .build();
    }

    static GrowthTerms read(io.thalweg.proto.v1.GrowthTerms message) {
        return new GrowthTerms(
                GrowthTerms.Kind.valueOf(message.getKind()),
                message.getMarkIndex(),
                readSplits(message.getSplitsList()));
    }

    static ChangeGrowth write(Command.ChangeGrowth command) {
        ChangeGrowth.Builder message = ChangeGrowth.newBuilder().setTopicId(ModelWriter.write(command.topic()));
        switch (command.change()) {
            case GrowthChange.Mark(boolean keyed) -> message.setKeyed(keyed);
            case GrowthChange.Fence fence -> {
                FencePartitions.Builder fences =
                        message.getFenceBuilder().setProposer(ModelWriter.write(fence.proposer()));
                fence.items()
                        .forEach(item -> fences.addItemsBuilder()
                                .setParent(item.parent())
                                .setLeaderEpoch(item.leaderEpoch().value())
                                .setFormerCount(item.formerCount())
                                .setOffset(item.offset()));
            }
            case GrowthChange.Absorb absorb ->
                message.getAbsorbBuilder()
                        .setProposer(ModelWriter.write(absorb.proposer()))
                        .setAncestor(absorb.ancestor())
                        .setLeaderEpoch(absorb.leaderEpoch().value())
                        .setSeenIndex(absorb.seenIndex())
                        .putAllOffsets(new TreeMap<>(absorb.offsets()));
        }
        return message.build();
    }

    static Command read(ChangeGrowth message) {
        GrowthChange change = switch (message.getChangeCase()) {
            case KEYED -> new GrowthChange.Mark(message.getKeyed());
            case FENCE -> read(message.getFence());
            case ABSORB -> read(message.getAbsorb());
            case CHANGE_NOT_SET -> throw new IllegalArgumentException("no change that this version knows");
        };
        return new Command.ChangeGrowth(ModelReader.topicId(message.getTopicId()), change);
    }

    private static GrowthChange read(FencePartitions message) {
        return new GrowthChange.Fence(
                ModelReader.identity(message.getProposer()),
                message.getItemsList().stream()
                        .map(item -> new GrowthChange.FenceProposal(
                                item.getParent(),
                                new LeaderEpoch(item.getLeaderEpoch()),
                                item.getFormerCount(),
                                item.getOffset()))
                        .toList());
    }

    private static GrowthChange read(AbsorbPartitions message) {
        return new GrowthChange.Absorb(
                ModelReader.identity(message.getProposer()),
                message.getAncestor(),
                new LeaderEpoch(message.getLeaderEpoch()),
                message.getSeenIndex(),
                message.getOffsetsMap());
    }
}
