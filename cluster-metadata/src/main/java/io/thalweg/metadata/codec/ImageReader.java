package io.thalweg.metadata.codec;

import io.thalweg.metadata.codec.access.AccessReader;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageCounters;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.image.SchemaEdit;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerState;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.CallResults;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.Drain;
import io.thalweg.metadata.model.GroupSetting;
import io.thalweg.metadata.model.HiddenRange;
import io.thalweg.metadata.model.KeyPlacementState;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.ProducerBlock;
import io.thalweg.metadata.model.Reassignment;
import io.thalweg.metadata.model.Recovery;
import io.thalweg.metadata.model.ReplicaFault;
import io.thalweg.metadata.model.StorageSequences;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.Tombstone;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicDefaults;
import io.thalweg.metadata.model.TopicGrowth;
import io.thalweg.metadata.model.TopicHistory;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ImageSnapshot;
import io.thalweg.proto.v1.StoredBroker;
import io.thalweg.proto.v1.StoredDegradation;
import io.thalweg.proto.v1.StoredPartition;
import io.thalweg.proto.v1.StoredReassignment;
import io.thalweg.proto.v1.StoredTombstone;
import io.thalweg.proto.v1.StoredTopic;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A message to its image; throws {@code IllegalArgumentException} if it is none. */
final class ImageReader {

    private ImageReader() {}

    static ClusterImage read(ImageSnapshot message, SchemaEdit schemas) {
        ImageEdit edit = ImageEdit.restoring(UUID.fromString(message.getClusterId()), message.getIndex());
        edit.counters(new ImageCounters(
                message.getTimeMillis(),
                message.getNextProducerId(),
                message.getNextPartitionUid(),
                message.getFeatureLevel(),
                message.getRecoveryIndex(),
                message.getFoundingLevel()));
        message.getBrokersList().forEach(broker -> edit.put(broker(broker)));
        message.getTopicsList().forEach(topic -> readTopic(edit, topic, edit::create));
        message.getTrashList().forEach(topic -> readTopic(edit, topic, edit::putInTrash));
        message.getUndoEntriesList().forEach(entry -> edit.put(UndoCodec.read(entry)));
        message.getTombstonesList().forEach(tombstone -> edit.put(tombstone(tombstone)));
        message.getGroupSettingsList()
                .forEach(group -> edit.putGroupSettings(
                        group.getGroup(), GroupSetting.changed(Map.of(), group.getSetMap(), List.of())));
        message.getBrokerRatesList()
                .forEach(rates -> edit.rates(edit.rates().changed(rates.getBrokerId(), rates.getSetMap(), List.of())));
        edit.topicDefaults(TopicDefaults.parse(message.getTopicDefaultsMap()));
        edit.callResults(new CallResults(
                message.getCallResultsList().stream().map(CallCodec::read).toList()));
        edit.retriedCalls(
                message.getRetriedCallsList().stream().map(CallAttempt::parse).toList());
        if (message.hasTiering()) {
            edit.tiering(TierCodec.tiering(message.getTiering()));
        }
        if (message.hasAccess()) {
            edit.access(AccessReader.image(message.getAccess()));
        }
        if (message.getSchemaRevision() != 0) {
            message.getSchemaPartsList().forEach(part -> SchemaCodec.read(part, schemas));
            edit.schemas(schemas.image(message.getSchemaRevision()));
        }
        ClusterImage image = edit.restored();
        // The digest would count both copies.
        if (image.topics().size() != message.getTopicsCount()
                || image.trash().size() != message.getTrashCount()
                || image.undo().all().size() != message.getUndoEntriesCount()
                || image.tombstones().size() != message.getTombstonesCount()) {
            throw new IllegalArgumentException("a topic or tombstone is listed twice");
        }
        return image;
    }

    private static Broker broker(StoredBroker message) {
        BrokerState state = switch (message.getState()) {
            case ImageWriter.FENCED -> BrokerState.FENCED;
            case ImageWriter.ACTIVE -> BrokerState.ACTIVE;
            default -> throw new IllegalArgumentException("unknown broker state " + message.getState());
        };
        return new Broker(
                ModelReader.registration(message.getRegistration()),
                new BrokerEpoch(message.getBrokerEpoch()),
                state,
                drain(message),
                new StorageSequences(message.getStorageSynced(), message.getStorageWritten()),
                new ProducerBlock(message.getLastProducerRequest(), message.getLastProducerBlock()),
                message.hasDegradation() ? degradation(message.getDegradation()) : Degradation.NEVER);
    }

    private static Degradation degradation(StoredDegradation message) {
        if (message.getIndex() <= 0) {
            throw new IllegalArgumentException("a degradation has no log index");
        }
        return new Degradation(
                Degradation.Cause.valueOf(message.getCause()),
                message.getDetail(),
                message.getIndex(),
                message.getTimeMillis(),
                message.getCount());
    }

    private static Drain drain(StoredBroker message) {
        if (message.getStopping()) {
            return Drain.STOPPING;
        }
        if (message.getDecommissioning()) {
            return Drain.DECOMMISSION;
        }
        return message.getDraining() ? Drain.OPERATOR : Drain.NONE;
    }

    private static void readTopic(ImageEdit edit, StoredTopic message, Consumer<Topic> destination) {
        TopicId id = ModelReader.topicId(message.getTopicId());
        List<Integer> uids = message.getPartitionsList().stream()
                .map(StoredPartition::getUid)
                .toList();
        destination.accept(new Topic(
                id,
                message.getName(),
                message.getInternal(),
                config(message.getConfigMap()),
                message.getCreatedIndex(),
                Math.max(message.getCreatedIndex(), message.getVersion()),
                ModelReader.uids(uids),
                new TopicHistory(
                        message.getCreatedMillis(),
                        message.getRestoredIndex(),
                        message.getRestoredMillis(),
                        message.getAbsentMillis()),
                keyPlacement(message),
                message.hasGrowth() ? GrowthCodec.read(message.getGrowth()) : TopicGrowth.NONE));
        for (int at = 0; at < message.getPartitionsCount(); at++) {
            edit.put(partition(edit, id, at, message.getPartitions(at)));
        }
    }

    static TopicConfig config(Map<String, String> settings) {
        return TopicConfig.parse(settings).fold(config -> config, problem -> {
            throw new IllegalArgumentException(problem.message());
        });
    }

    private static Partition partition(ImageEdit edit, TopicId topic, int index, StoredPartition message) {
        List<BrokerId> replicas = edit.shared(ModelReader.brokers(message.getReplicasList()));
        return new Partition(
                message.getUid(),
                topic,
                index,
                replicas,
                leader(replicas, message.getLeader()),
                edit.shared(new LeaderEpoch(message.getLeaderEpoch())),
                message.getVersion(),
                edit.shared(ModelReader.holders(message.getHoldersList())),
                message.getFaultsList().stream()
                        .map(fault -> new ReplicaFault(new BrokerId(fault.getBrokerId()), fault.getIndex()))
                        .toList(),
                message.getRecoveryEpoch(),
                message.getRecoveriesList().stream()
                        .map(recovery -> new Recovery(
                                recovery.getEpoch(),
                                new BrokerId(recovery.getLeader()),
                                recovery.getForced(),
                                recovery.getReason(),
                                ModelReader.evidence(recovery.getEvidenceList()),
                                recovery.getSkipTo()))
                        .toList(),
                message.hasReassignment() ? reassignment(message.getReassignment()) : null,
                message.getRemovalIndex(),
                message.getTrimmedTo(),
                message.getRequestedTrim(),
                message.hasTier() ? TierCodec.root(message.getTier()) : TierRoot.NONE,
                message.getHiddenList().stream()
                        .map(range -> new HiddenRange(range.getUndoEntry(), range.getEnd(), range.getRequested()))
                        .toList());
    }

    private static @Nullable BrokerId leader(List<BrokerId> replicas, int id) {
        for (BrokerId replica : replicas) {
            if (replica.value() == id) {
                return replica;
            }
        }
        return id == 0 ? null : new BrokerId(id);
    }

    private static Reassignment reassignment(StoredReassignment message) {
        return new Reassignment(
                ModelReader.brokers(message.getFromList()),
                ModelReader.brokers(message.getToList()),
                message.getCancelled(),
                message.getThrottle());
    }

    private static Tombstone tombstone(StoredTombstone message) {
        return new Tombstone(
                ModelReader.topicId(message.getTopicId()),
                message.getName(),
                message.getDeletedIndex(),
                ModelReader.uids(message.getPartitionUidsList()),
                ModelReader.brokers(message.getUnconfirmedList()));
    }

    private static KeyPlacementState keyPlacement(StoredTopic message) {
        if (message.getKeysMisplaced()) {
            return KeyPlacementState.MISPLACED;
        }
        return message.getKeysVerified() ? KeyPlacementState.VERIFIED : KeyPlacementState.UNKNOWN;
    }
}
