package io.thalweg.metadata.image;

import io.thalweg.metadata.model.BackupState;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.BrokerRates;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.BrokerSecurity;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.CallResult;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.Holder;
import io.thalweg.metadata.model.Inheritance;
import io.thalweg.metadata.model.KeyPlacementState;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Reassignment;
import io.thalweg.metadata.model.Recovery;
import io.thalweg.metadata.model.RecoveryEvidence;
import io.thalweg.metadata.model.ReplicaFault;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierMove;
import io.thalweg.metadata.model.TierOrigin;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import io.thalweg.metadata.model.Tiering;
import io.thalweg.metadata.model.Tombstone;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicDefaults;
import io.thalweg.metadata.model.TopicHistory;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.UserAttempt;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.ApiToken;
import io.thalweg.metadata.model.access.Quota;
import io.thalweg.metadata.model.access.ScramVerifier;
import io.thalweg.metadata.model.access.SecretBytes;
import io.thalweg.metadata.model.access.User;
import io.thalweg.metadata.model.schema.SchemaLink;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.metadata.model.schema.SubjectVersion;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * 64-bit hash of one entity of the image, the same in every process and Java version. The digest of an image is the sum
 * of the hashes of its entities, so a change costs one subtraction and one addition. Guards against bugs, not against
 * malice.
 */
final class EntityHash {

    private long state;

    EntityHash(long kind) {
        this.state = kind;
    }

    static long of(ImageCounters counters) {
        EntityHash hash = new EntityHash(1)
                .add(counters.timeMillis())
                .add(counters.nextProducerId())
                .add(counters.nextPartitionUid())
                .add(counters.featureLevel());
        if (counters.foundingLevel() != 0) {
            hash = hash.add("founded").add(counters.foundingLevel());
        }
        return (counters.recoveryIndex() == 0 ? hash : hash.add(counters.recoveryIndex())).value();
    }

    static long of(Broker broker) {
        EntityHash hash = new EntityHash(2).add(broker.registration());
        hash.add(broker.epoch().value())
                .add(broker.active() ? 1 : 0)
                .add(broker.drain().name());
        hash.add(broker.storage().synced()).add(broker.storage().written());
        hash.add(broker.producerBlock().request()).add(broker.producerBlock().firstId());
        if (broker.security() != BrokerSecurity.NONE) {
            hash.add(broker.security().name());
        }
        Degradation degradation = broker.degradation();
        if (degradation.index() > 0) {
            hash.add(degradation.cause().name()).add(degradation.detail()).add(degradation.index());
            hash.add(degradation.timeMillis()).add(degradation.count());
        }
        return hash.value();
    }

    static long of(Topic topic) {
        EntityHash hash = new EntityHash(3).add(topic.id()).add(topic.name()).add(topic.internal() ? 1 : 0);
        topic.config().toMap().forEach((key, value) -> hash.add(key).add(value));
        hash.add(topic.createdIndex())
                .add(topic.version())
                .add(topic.partitions().size());
        topic.partitions().forEach(uid -> hash.add(uid.value()));
        TopicHistory history = topic.history();
        if (!history.equals(TopicHistory.NONE)) {
            hash.add(history.createdMillis()).add(history.restoredIndex());
            hash.add(history.restoredMillis()).add(history.absentMillis());
        }
        if (topic.keyPlacement() != KeyPlacementState.UNKNOWN) {
            hash.add(topic.keyPlacement().name());
        }
        GrowthHash.add(hash, topic.growth());
        return hash.value();
    }

    /** By how much the digest grows when this partition takes the place of that one; null is none. */
    static long change(@Nullable Partition old, @Nullable Partition next) {
        long change = (next == null ? 0 : ofLeadership(next)) - (old == null ? 0 : ofLeadership(old));
        if (old != null && next != null && sameMakeUp(old, next)) {
            return change;
        }
        return change + (next == null ? 0 : ofMakeUp(next)) - (old == null ? 0 : ofMakeUp(old));
    }

    /** What changes when a broker comes or goes, of all its partitions at once. */
    private static long ofLeadership(Partition partition) {
        EntityHash hash = new EntityHash(4).add(partition.number());
        hash.add(partition.leader() == null ? 0 : partition.leader().value());
        hash.add(partition.leaderEpoch().value()).add(partition.version());
        hash.add(partition.holders().size());
        for (int at = 0; at < partition.holders().size(); at++) {
            Holder holder = partition.holders().get(at);
            hash.add(holder.broker().value()).add(holder.epoch().value());
        }
        return hash.value();
    }

    /** All the rest, which seldom changes. */
    private static long ofMakeUp(Partition partition) {
        EntityHash hash =
                new EntityHash(6).add(partition.number()).add(partition.topic()).add(partition.position());
        hash.add(partition.replicas()).add(partition.faults().size());
        for (ReplicaFault fault : partition.faults()) {
            hash.add(fault.broker().value()).add(fault.index());
        }
        hash.add(partition.recoveryEpoch()).add(partition.recoveries().size());
        partition.recoveries().forEach(hash::add);
        hash.add(partition.removalIndex());
        // Brokers below feature level 3 know no such trim, and must find the same digest.
        if (partition.trimmedTo() != 0) {
            hash.add(partition.trimmedTo());
        }
        if (partition.requestedTrim() != 0) {
            hash.add(partition.requestedTrim());
        }
        partition
                .hidden()
                .forEach(range -> hash.add(range.entry()).add(range.end()).add(range.requested()));
        // Brokers below feature level 4 know no tier, and must find the same digest.
        TierRoot root = partition.tier();
        if (root.version() != 0) {
            hash.add(root.version()).add(root.endOffset()).add(root.endChain());
            hash.add(root.first()).add(root.last()).add(root.inheritance());
        }
        Reassignment move = partition.reassignment();
        if (move != null) {
            hash.add(move.from()).add(move.to()).add(move.cancelled() ? 1 : 0);
            // Brokers of feature level 1 know no throttle, and must find the same digest.
            if (move.throttle() != 0) {
                hash.add(move.throttle());
            }
        }
        return hash.value();
    }

    /** A uid never gets another id. */
    private static boolean sameMakeUp(Partition old, Partition next) {
        return old.replicas().equals(next.replicas())
                && old.faults().equals(next.faults())
                && old.recoveryEpoch() == next.recoveryEpoch()
                && old.recoveries().equals(next.recoveries())
                && old.removalIndex() == next.removalIndex()
                && old.trimmedTo() == next.trimmedTo()
                && old.requestedTrim() == next.requestedTrim()
                && old.hidden().equals(next.hidden())
                && Objects.equals(old.tier(), next.tier())
                && Objects.equals(old.reassignment(), next.reassignment());
    }

    static long of(Tombstone tombstone) {
        EntityHash hash = new EntityHash(5).add(tombstone.topic()).add(tombstone.name());
        hash.add(tombstone.deletedIndex()).add(tombstone.partitions().size());
        tombstone.partitions().forEach(uid -> hash.add(uid.value()));
        hash.add(tombstone.unconfirmed().size());
        tombstone.unconfirmed().forEach(broker -> hash.add(broker.value()));
        return hash.value();
    }

    /** 0 until the first change, so that the digest is that of software without access control. */
    static long of(AccessImage access) {
        if (access.index() == 0) {
            return 0;
        }
        EntityHash hash = new EntityHash(7).add(access.index()).add(access.version());
        return hash.add(access.mode().name()).add(access.saltSeed()).value() + access.entriesHash;
    }

    static long of(User user) {
        EntityHash hash = new EntityHash(8).add(user.name()).add(user.sessionEpoch());
        hash.add(user.superUser() ? 1 : 0).add(user.disabled() ? 1 : 0);
        for (ScramVerifier verifier : user.verifiers()) {
            hash.add(verifier.mechanism().name()).add(verifier.salt()).add(verifier.iterations());
            hash.add(verifier.storedKey()).add(verifier.serverKey());
        }
        return hash.value();
    }

    static long of(ApiToken token) {
        EntityHash hash = new EntityHash(9).add(token.id()).add(token.user()).add(token.hash());
        hash.add(token.description()).add(token.createdMillis()).add(token.expiresMillis());
        return hash.value();
    }

    static long of(AccessRule rule) {
        EntityHash hash =
                new EntityHash(10).add(rule.user()).add(rule.resourceType().name());
        hash.add(rule.patternType().name()).add(rule.resourceName());
        if (rule.hasRole()) {
            hash.add(rule.role());
        }
        return hash.add(rule.operation().name()).add(rule.permission().name()).value();
    }

    static long of(CallResult result) {
        UserAttempt attempt = result.attempt();
        EntityHash hash =
                new EntityHash(23).add(attempt.user()).add(attempt.call()).add(attempt.number());
        hash.add(result.step().execution())
                .add(result.step().number())
                .add(result.step().accepted() ? 1 : 0);
        result.step().items().forEach(accepted -> hash.add(accepted ? 1 : 0));
        return hash.add(result.index()).add(result.response().hashCode()).value();
    }

    static long ofRetries(List<CallAttempt> attempts) {
        long sum = 0;
        for (CallAttempt attempt : attempts) {
            sum += new EntityHash(14)
                    .add(attempt.call().getMostSignificantBits())
                    .add(attempt.call().getLeastSignificantBits())
                    .add(attempt.number())
                    .value();
        }
        return sum;
    }

    static long ofGroup(String group, Map<String, String> settings) {
        return settings.entrySet().stream()
                .mapToLong(setting -> new EntityHash(13)
                        .add(group)
                        .add(setting.getKey())
                        .add(setting.getValue())
                        .value())
                .sum();
    }

    /** Zero without defaults, as in releases that have none. */
    static long of(TopicDefaults defaults) {
        return defaults.values().entrySet().stream()
                .mapToLong(each -> new EntityHash(30)
                        .add(each.getKey())
                        .add(each.getValue())
                        .value())
                .sum();
    }

    /** Zero without rates, as in releases that have none. */
    static long of(BrokerRates rates) {
        long sum = 0;
        for (int broker : rates.byBroker().keySet()) {
            EntityHash hash = new EntityHash(12).add(broker);
            rates.of(broker).forEach((name, rate) -> hash.add(name).add(rate.longValue()));
            sum += hash.value();
        }
        return sum;
    }

    static long of(Quota quota) {
        EntityHash hash = new EntityHash(11).add(quota.key()).add(quota.connections());
        hash.add(quota.produceBytesPerSecond()).add(quota.fetchBytesPerSecond());
        return hash.value();
    }

    static long of(Tiering tiering) {
        TierLocation location = tiering.location();
        EntityHash hash = new EntityHash(15).add(tiering.id()).add(tiering.catalogIndex());
        hash.addLocation(location);
        BackupState backup = tiering.backup();
        if (!backup.equals(BackupState.NONE)) {
            hash.add(backup.mode().name())
                    .add(backup.sinceMillis())
                    .add(backup.problem())
                    .add(backup.index());
            hash.add(backup.writer().broker()).add(backup.writer().term());
            BackupState.Cut cut = backup.cut();
            hash.add(cut.sequence()).add(cut.name()).add(cut.timeMillis()).add(cut.imageIndex());
        }
        TierMove move = tiering.move();
        if (move != null) {
            hash.add(move.switched() ? 1 : 0).add(move.index()).addLocation(move.other());
            move.awaited().forEach(broker -> hash.add(broker.value()));
        }
        return hash.value();
    }

    private void addLocation(TierLocation location) {
        add(location.place()).add(location.endpoint()).add(location.region());
        if (!location.envPrefix().isEmpty()) {
            add(location.envPrefix());
        }
    }

    /** 0 until the first change, as in releases without a registry. */
    static long of(SchemaImage schemas) {
        return schemas.revision() == 0
                ? 0
                : new EntityHash(16)
                                .add(schemas.revision())
                                .add(schemas.highestId())
                                .add(schemas.forgottenBelow())
                                .value()
                        + schemas.entriesHash;
    }

    static long of(int id, StoredSchema schema) {
        CRC32C text = new CRC32C();
        text.update(schema.compressed().bytes());
        EntityHash hash = new EntityHash(17).add(id).add(schema.type().name()).add(text.getValue());
        for (SchemaLink link : schema.references()) {
            hash.add(link.name()).add(link.subject()).add(link.version()).add(link.id());
        }
        if (schema.sourceGuid() != null) {
            hash.add(schema.sourceGuid());
        }
        return hash.add(schema.hash())
                .add(schema.normalizedHash())
                .add(schema.depth())
                .value();
    }

    /** Includes the ids of the references, because a subject and version can later name another schema. */
    static long fingerprint(StoredSchema schema) {
        long sum = new EntityHash(20).add(schema.hash()).value();
        for (SchemaLink link : schema.references()) {
            sum += new EntityHash(21).add(link.name()).add(link.id()).value();
        }
        return sum;
    }

    static long ofTombstone(int id, long fingerprint) {
        return new EntityHash(22).add(id).add(fingerprint).value();
    }

    static long of(SubjectVersion version) {
        EntityHash hash = new EntityHash(18).add(version.subject()).add(version.number());
        return hash.add(version.id())
                .add(version.deleted() ? 1 : 0)
                .add(version.sequence())
                .value();
    }

    static long of(Subject subject) {
        EntityHash hash = new EntityHash(19).add(subject.name()).add(subject.highestVersion());
        hash.add(subject.config().compatibilityName()).add(subject.config().modeName());
        if (subject.config().normalize() != null) {
            hash.add(subject.config().normalize().toString());
        }
        return hash.add(subject.revision()).value();
    }

    /** Brokers below feature level 5 know no inheritance, and must find the same digest. */
    private void add(Inheritance inheritance) {
        if (inheritance.endOffset() != 0) {
            add(inheritance.endOffset()).add(inheritance.adoptedTo());
        }
        for (TierOrigin origin : inheritance.origins()) {
            TierLocation location = origin.location();
            add(location.place())
                    .add(location.endpoint())
                    .add(location.region())
                    .add(location.envPrefix());
            add(origin.tierId()).add(origin.uid().value()).add(origin.version());
        }
    }

    private EntityHash add(@Nullable TierSegment segment) {
        if (segment == null) {
            return add(0);
        }
        add(segment.version()).add(segment.nonce()).add(segment.baseOffset()).add(segment.nextOffset());
        TierSegment.Layout layout = segment.layout();
        add(layout.dataBytes()).add(layout.indexBytes()).add(layout.indexCrc());
        add(layout.directoryBytes()).add(layout.directoryCrc());
        TierSegment.Link previous = layout.previous();
        add(previous.baseOffset()).add(previous.version()).add(previous.nonce());
        add(previous.trailerPosition()).add(previous.trailerCrc()).add(previous.endsPage() ? 1 : 0);
        TierSegment.Times times = segment.times();
        add(times.minAppendMillis()).add(times.maxAppendMillis()).add(times.maxCreateMillis());
        TierSegment.Totals totals = segment.totals();
        return add(totals.bytesEnd())
                .add(totals.recordsBefore())
                .add(totals.recordsEnd())
                .add(totals.maxCreateMillis());
    }

    private EntityHash add(SecretBytes bytes) {
        add(bytes.length());
        for (byte each : bytes.toByteArray()) {
            add(each);
        }
        return this;
    }

    private EntityHash add(BrokerRegistration registration) {
        add(registration.id().value()).add(registration.incarnation()).add(registration.storageId());
        add(registration.listeners().size());
        registration
                .listeners()
                .forEach((name, endpoint) -> add(name).add(endpoint.host()).add(endpoint.port()));
        add(registration.rack())
                .add(registration.restartKind().name())
                .add(registration.previousEpoch().value());
        add(registration.storagePosition()).add(registration.lossyPartitions().size());
        registration.lossyPartitions().forEach(uid -> add(uid.value()));
        return add(registration.featureLevel());
    }

    private EntityHash add(Recovery recovery) {
        add(recovery.epoch()).add(recovery.leader().value());
        add(recovery.forced() ? 1 : 0).add(recovery.reason());
        add(recovery.evidence().size());
        for (RecoveryEvidence evidence : recovery.evidence()) {
            BrokerIdentity broker = evidence.broker();
            add(broker.id().value()).add(broker.epoch().value());
            add(evidence.lastEpoch()).add(evidence.logEnd()).add(evidence.highWatermark());
            add(evidence.logStart()).add(evidence.damaged() ? 1 : 0);
        }
        return recovery.skipTo() == 0 ? this : add(recovery.skipTo());
    }

    private EntityHash add(List<BrokerId> brokers) {
        add(brokers.size());
        for (int at = 0; at < brokers.size(); at++) {
            add(brokers.get(at).value());
        }
        return this;
    }

    EntityHash add(TopicId id) {
        return add(id.value());
    }

    private EntityHash add(UUID uuid) {
        return add(uuid.getMostSignificantBits()).add(uuid.getLeastSignificantBits());
    }

    EntityHash add(String text) {
        add(text.length());
        for (int at = 0; at < text.length(); at++) {
            add(text.charAt(at));
        }
        return this;
    }

    /**
     * Another value gives another state, whatever the state was. Few steps, as a command may change every partition.
     */
    EntityHash add(long value) {
        long mixed = (state ^ value) * 0x9E37_79B9_7F4A_7C15L;
        state = mixed ^ (mixed >>> 32);
        return this;
    }

    /** The finaliser of SplitMix64 spreads the last values over all bits. */
    long value() {
        long mixed = (state ^ (state >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D0_49BB_1331_11EBL;
        return mixed ^ (mixed >>> 31);
    }
}
