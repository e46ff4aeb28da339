package io.thalweg.metadata.codec;

import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.command.TierProposal;
import io.thalweg.metadata.model.BackupState;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Inheritance;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierMove;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import io.thalweg.metadata.model.Tiering;
import io.thalweg.proto.v1.AdvanceMove;
import io.thalweg.proto.v1.AdvanceTier;
import io.thalweg.proto.v1.AttachTopic;
import io.thalweg.proto.v1.ChangeTier;
import io.thalweg.proto.v1.CommitCut;
import io.thalweg.proto.v1.ReportBackup;
import io.thalweg.proto.v1.StoredBackup;
import io.thalweg.proto.v1.StoredCut;
import io.thalweg.proto.v1.StoredTierLocation;
import io.thalweg.proto.v1.StoredTierMove;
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
        StoredTiering.Builder message = StoredTiering.newBuilder();
        BackupState backup = tiering.backup();
        if (!backup.equals(BackupState.NONE)) {
            message.setBackup(write(backup.writer(), backup.index())
                    .setMode(backup.mode().name())
                    .setSinceMillis(backup.sinceMillis())
                    .setCut(write(backup.cut()))
                    .setProblem(backup.problem()));
        }
        TierMove move = tiering.move();
        if (move != null) {
            message.getMoveBuilder()
                    .setOther(write(move.other()))
                    .setSwitched(move.switched())
                    .setIndex(move.index())
                    .addAllAwaited(move.awaited().stream().map(BrokerId::value).toList());
        }
        return message.setEnvPrefix(tiering.location().envPrefix())
                .setPlace(tiering.location().place())
                .setEndpoint(tiering.location().endpoint())
                .setRegion(tiering.location().region())
                .setTierId(tiering.id().toString())
                .setCatalogIndex(tiering.catalogIndex())
                .build();
    }

    private static StoredBackup.Builder write(BackupState.Writer writer, long index) {
        return StoredBackup.newBuilder()
                .setWriter(writer.broker())
                .setTerm(writer.term())
                .setIndex(index);
    }

    private static StoredCut.Builder write(BackupState.Cut cut) {
        return StoredCut.newBuilder()
                .setSequence(cut.sequence())
                .setName(cut.name())
                .setTimeMillis(cut.timeMillis())
                .setImageIndex(cut.imageIndex());
    }

    private static StoredTierLocation.Builder write(TierLocation location) {
        return StoredTierLocation.newBuilder()
                .setPlace(location.place())
                .setEndpoint(location.endpoint())
                .setRegion(location.region())
                .setEnvPrefix(location.envPrefix());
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
            case SET_BACKUP -> new TierChange.SetBackup(message.getSetBackup());
            case CLAIM_BACKUP ->
                new TierChange.ClaimBackup(
                        writer(message.getClaimBackup()),
                        message.getClaimBackup().getIndex());
            case REPORT_BACKUP -> {
                ReportBackup report = message.getReportBackup();
                yield new TierChange.ReportBackup(report.getTerm(), report.getProblem(), report.getEnded());
            }
            case COMMIT_CUT -> {
                CommitCut commit = message.getCommitCut();
                yield new TierChange.CommitCut(commit.getTerm(), commit.getPreviousSequence(), cut(commit.getCut()));
            }
            case MOVE -> new TierChange.Move(location(message.getMove()));
            case ADVANCE_MOVE ->
                new TierChange.AdvanceMove(
                        message.getAdvanceMove().getIndex(),
                        message.getAdvanceMove().getBroker());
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
                new TierLocation(
                        message.getPlace(), message.getEndpoint(), message.getRegion(), message.getEnvPrefix()),
                UUID.fromString(message.getTierId()),
                message.getCatalogIndex(),
                message.hasBackup() ? backup(message.getBackup()) : BackupState.NONE,
                message.hasMove() ? move(message.getMove()) : null);
    }

    private static BackupState backup(StoredBackup message) {
        return new BackupState(
                BackupState.Mode.valueOf(message.getMode()),
                message.getSinceMillis(),
                writer(message),
                cut(message.getCut()),
                message.getProblem(),
                message.getIndex());
    }

    private static BackupState.Writer writer(StoredBackup message) {
        return new BackupState.Writer(message.getWriter(), message.getTerm());
    }

    private static BackupState.Cut cut(StoredCut message) {
        return new BackupState.Cut(
                message.getSequence(), message.getName(), message.getTimeMillis(), message.getImageIndex());
    }

    private static TierMove move(StoredTierMove message) {
        return new TierMove(
                location(message.getOther()),
                message.getSwitched(),
                message.getIndex(),
                message.getAwaitedList().stream().map(BrokerId::new).toList());
    }

    private static TierLocation location(StoredTierLocation message) {
        return new TierLocation(message.getPlace(), message.getEndpoint(), message.getRegion(), message.getEnvPrefix());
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

        @Override
        public ChangeTier setBackup(TierChange.SetBackup change) {
            return ChangeTier.newBuilder().setSetBackup(change.enabled()).build();
        }

        @Override
        public ChangeTier claimBackup(TierChange.ClaimBackup change) {
            return ChangeTier.newBuilder()
                    .setClaimBackup(write(change.writer(), change.seenIndex()))
                    .build();
        }

        @Override
        public ChangeTier reportBackup(TierChange.ReportBackup change) {
            return ChangeTier.newBuilder()
                    .setReportBackup(ReportBackup.newBuilder()
                            .setTerm(change.term())
                            .setProblem(change.problem())
                            .setEnded(change.ended()))
                    .build();
        }

        @Override
        public ChangeTier commitCut(TierChange.CommitCut change) {
            return ChangeTier.newBuilder()
                    .setCommitCut(CommitCut.newBuilder()
                            .setTerm(change.term())
                            .setPreviousSequence(change.previousSequence())
                            .setCut(write(change.cut())))
                    .build();
        }

        @Override
        public ChangeTier move(TierChange.Move change) {
            return ChangeTier.newBuilder().setMove(write(change.target())).build();
        }

        @Override
        public ChangeTier advanceMove(TierChange.AdvanceMove change) {
            return ChangeTier.newBuilder()
                    .setAdvanceMove(
                            AdvanceMove.newBuilder().setIndex(change.index()).setBroker(change.broker()))
                    .build();
        }
    }
}
