package io.thalweg.metadata.codec;

import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.command.TierProposal;
import io.thalweg.metadata.model.Inheritance;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import io.thalweg.metadata.model.Tiering;
import io.thalweg.proto.v1.AdvanceTier;
import io.thalweg.proto.v1.AttachTopic;
import io.thalweg.proto.v1.ChangeTier;
import io.thalweg.proto.v1.StoredTierRoot;
import io.thalweg.proto.v1.StoredTierSegment;
import io.thalweg.proto.v1.StoredTiering;
import java.util.UUID;

/** The tier's commands and state to and from their messages. Reading throws {@code IllegalArgumentException}. */
final class TierCodec {

    private TierCodec() {}

    static ChangeTier write(TierChange change) {
        return change.dispatch(new ChangeEncoder());
    }

    static StoredTiering write(Tiering tiering) {
        return StoredTiering.newBuilder()
                .setPlace(tiering.location().place())
                .setEndpoint(tiering.location().endpoint())
                .setRegion(tiering.location().region())
                .setTierId(tiering.id().toString())
                .setCatalogIndex(tiering.catalogIndex())
                .build();
    }

    static StoredTierRoot write(TierRoot root) {
        StoredTierRoot.Builder message = StoredTierRoot.newBuilder()
                .setVersion(root.version())
                .setEndOffset(root.endOffset())
                .setEndChain(root.endChain())
                .setInheritedEnd(root.inheritance().endOffset())
                .setAdoptedTo(root.inheritance().adoptedTo());
        root.inheritance().origins().forEach(origin -> message.addOrigins(TierSourceCodec.write(origin)));
        if (root.first() != null && root.last() != null) {
            message.setFirst(write(root.first())).setLast(write(root.last()));
        }
        return message.build();
    }

    private static StoredTierSegment write(TierSegment segment) {
        TierSegment.Link previous = segment.layout().previous();
        return StoredTierSegment.newBuilder()
                .setVersion(segment.version())
                .setNonce(segment.nonce())
                .setBaseOffset(segment.baseOffset())
                .setNextOffset(segment.nextOffset())
                .setDataBytes(segment.layout().dataBytes())
                .setIndexBytes(segment.layout().indexBytes())
                .setIndexCrc(segment.layout().indexCrc())
                .setDirectoryBytes(segment.layout().directoryBytes())
                .setDirectoryCrc(segment.layout().directoryCrc())
                .setPreviousBaseOffset(previous.baseOffset())
                .setPreviousVersion(previous.version())
                .setPreviousNonce(previous.nonce())
                .setPreviousTrailerPosition(previous.trailerPosition())
                .setPreviousTrailerCrc(previous.trailerCrc())
                .setPreviousEndsPage(previous.endsPage())
                .setMinAppendMillis(segment.times().minAppendMillis())
                .setMaxAppendMillis(segment.times().maxAppendMillis())
                .setMaxCreateMillis(segment.times().maxCreateMillis())
                .setBytesEnd(segment.totals().bytesEnd())
                .setRecordsBefore(segment.totals().recordsBefore())
                .setRecordsEnd(segment.totals().recordsEnd())
                .setRunningMaxCreateMillis(segment.totals().maxCreateMillis())
                .build();
    }

    static TierChange change(ChangeTier message) {
        return switch (message.getChangeCase()) {
            case ENABLE -> {
                Tiering tiering = tiering(message.getEnable());
                yield new TierChange.Enable(tiering.location(), tiering.id());
            }
            case ATTACH ->
                new TierChange.Attach(
                        CommandReader.createTopic(message.getAttach().getTopic()),
                        TierSourceCodec.source(message.getAttach().getSource()));
            case ADVANCE -> advance(message.getAdvance());
            case COMMIT_CATALOG -> new TierChange.CommitCatalog(message.getCommitCatalog());
            case CHANGE_NOT_SET -> throw new IllegalArgumentException("no change that this version knows");
        };
    }

    private static TierChange advance(AdvanceTier message) {
        return new TierChange.Advance(
                ModelReader.identity(message.getProposer()),
                message.getItemsList().stream()
                        .map(item -> new TierProposal(
                                new PartitionUid(item.getPartitionUid()),
                                new LeaderEpoch(item.getLeaderEpoch()),
                                root(item.getRoot()),
                                item.getLogStart()))
                        .toList());
    }

    static Tiering tiering(StoredTiering message) {
        return new Tiering(
                new TierLocation(message.getPlace(), message.getEndpoint(), message.getRegion()),
                UUID.fromString(message.getTierId()),
                message.getCatalogIndex());
    }

    static TierRoot root(StoredTierRoot message) {
        return new TierRoot(
                message.getVersion(),
                message.getEndOffset(),
                message.getEndChain(),
                message.hasFirst() ? segment(message.getFirst()) : null,
                message.hasLast() ? segment(message.getLast()) : null,
                new Inheritance(
                        message.getInheritedEnd(),
                        message.getAdoptedTo(),
                        message.getOriginsList().stream()
                                .map(TierSourceCodec::origin)
                                .toList()));
    }

    private static TierSegment segment(StoredTierSegment message) {
        return new TierSegment(
                message.getVersion(),
                message.getNonce(),
                message.getBaseOffset(),
                message.getNextOffset(),
                new TierSegment.Layout(
                        message.getDataBytes(),
                        message.getIndexBytes(),
                        message.getIndexCrc(),
                        message.getDirectoryBytes(),
                        message.getDirectoryCrc(),
                        new TierSegment.Link(
                                message.getPreviousBaseOffset(),
                                message.getPreviousVersion(),
                                message.getPreviousNonce(),
                                message.getPreviousTrailerPosition(),
                                message.getPreviousTrailerCrc(),
                                message.getPreviousEndsPage())),
                new TierSegment.Times(
                        message.getMinAppendMillis(), message.getMaxAppendMillis(), message.getMaxCreateMillis()),
                new TierSegment.Totals(
                        message.getBytesEnd(),
                        message.getRecordsBefore(),
                        message.getRecordsEnd(),
                        message.getRunningMaxCreateMillis()));
    }

    private static final class ChangeEncoder implements TierChange.Handler<ChangeTier> {
        @Override
        public ChangeTier enable(TierChange.Enable change) {
            return ChangeTier.newBuilder()
                    .setEnable(write(new Tiering(change.location(), change.tierId(), 0)))
                    .build();
        }

        @Override
        public ChangeTier attach(TierChange.Attach change) {
            return ChangeTier.newBuilder()
                    .setAttach(AttachTopic.newBuilder()
                            .setTopic(CommandWriter.creation(change.topic()))
                            .setSource(TierSourceCodec.write(change.source())))
                    .build();
        }

        @Override
        public ChangeTier advance(TierChange.Advance change) {
            AdvanceTier.Builder advance = AdvanceTier.newBuilder().setProposer(ModelWriter.write(change.proposer()));
            for (TierProposal item : change.items()) {
                advance.addItemsBuilder()
                        .setPartitionUid(item.partition().value())
                        .setLeaderEpoch(item.leaderEpoch().value())
                        .setRoot(write(item.root()))
                        .setLogStart(item.logStart());
            }
            return ChangeTier.newBuilder().setAdvance(advance).build();
        }

        @Override
        public ChangeTier commitCatalog(TierChange.CommitCatalog change) {
            return ChangeTier.newBuilder().setCommitCatalog(change.imageIndex()).build();
        }
    }
}
