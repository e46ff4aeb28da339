package io.thalweg.metadata.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.SchemaChange;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerSecurity;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Holder;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Reassignment;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.schema.SchemaLink;
import io.thalweg.metadata.model.schema.SubjectVersion;
import io.thalweg.metadata.model.undo.FormerState;
import io.thalweg.metadata.model.undo.UndoEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** What must hold after every command, whatever it was. Numbers are those of the invariants in the design. */
final class ImageInvariants {

    private final ClusterImage before;
    private final ClusterImage after;
    private final ImageChanges changes;

    ImageInvariants(ClusterImage before, Applied applied) {
        this.before = before;
        this.after = applied.image();
        this.changes = applied.changes();
    }

    void check(Command applied) {
        Command command = applied instanceof Command.Undoable undoable ? undoable.command() : applied;
        for (Partition partition : after.partitions()) {
            leaderIsElectable(partition);
            setIsWellFormed(partition);
            reassignmentIsSound(partition);
            Partition old = before.partition(partition.uid());
            if (old != null) {
                numbersGrow(old, partition);
                tierIsSound(old, partition, command);
                removalLeavesEnough(old, partition, command);
                changesAreListed(old, partition);
                replicasChangeByReassignment(old, partition, command);
            }
        }
        after.topics().forEach(topic -> topicIsSound(topic, command));
        indexesAgree();
        trashHasEntries();
        producerIdsGrow();
        accessIsSound();
        schemasAreSound(command);
        accessChangesByItsCommand(command);
        assertThat(after.index()).isEqualTo(before.index() + 1);
    }

    /** An id keeps its schema and is never assigned again, no reference dangles, and the indexes agree. */
    private void schemasAreSound(Command command) {
        SchemaImage old = before.schemas();
        SchemaImage now = after.schemas();
        if (!(command instanceof Command.ChangeSchemas change)
                || after.counters().featureLevel() < FeatureLevel.SCHEMAS) {
            assertThat(now).isSameAs(old);
            return;
        }
        assertThat(now.highestId()).isGreaterThanOrEqualTo(old.highestId());
        now.schemas().forEach((id, schema) -> {
            if (old.schema(id) != null) {
                assertThat(old.schema(id)).isIn(schema, schema.withSourceGuid(null));
            } else if (!(change.change() instanceof SchemaChange.Import)) {
                assertThat(id).isEqualTo(old.highestId() + 1);
            }
            if (schema.sourceGuid() != null) {
                assertThat(after.counters().featureLevel()).isGreaterThanOrEqualTo(FeatureLevel.EXTENDED_SCHEMAS);
                assertThat(now.idsOfSourceGuid(schema.sourceGuid()))
                        .contains(id)
                        .isSubsetOf(now.schemas().keySet());
            }
            assertThat(now.versionsWithId(id)).isNotEmpty();
            assertThat(now.ids(schema.hash())).contains(id);
        });
        assertThat(now.createdAfter(0))
                .hasSameElementsAs(now.versionsAfter("", 0).toList());
        now.createdAfter(0).forEach(version -> {
            assertThat(now.hasId(version.subject(), version.id())).isTrue();
            assertThat(version.number())
                    .isBetween(1, now.subject(version.subject()).highestVersion());
            for (SchemaLink link : now.schema(version).references()) {
                SubjectVersion target = Objects.requireNonNull(now.version(link.subject(), link.version()));
                assertThat(target.id()).isEqualTo(link.id());
                assertThat(target.sequence()).isLessThan(version.sequence());
                assertThat(now.referrers(target)).contains(version.id());
            }
        });
    }

    /** No plaintext in enforce, nothing that older software lacks below the level, no token without its user. */
    private void accessIsSound() {
        AccessImage access = after.access();
        if (access.mode() == AccessMode.ENFORCE) {
            assertThat(after.brokers()).allMatch(broker -> broker.security().tlsRequired());
        }
        if (after.counters().featureLevel() < FeatureLevel.ACCESS) {
            assertThat(access).isEqualTo(AccessImage.EMPTY);
            assertThat(after.brokers()).allMatch(broker -> broker.security() == BrokerSecurity.NONE);
        }
        assertThat(access.users().stream().flatMap(user -> access.tokensOf(user.name()).stream()))
                .containsExactlyInAnyOrderElementsOf(access.tokens());
        assertThat(access.rules()).hasSize(access.ruleCount());
    }

    private void accessChangesByItsCommand(Command command) {
        if (changes.access()) {
            assertThat(after.access().index()).isEqualTo(after.index());
            assertThat(command instanceof Command.ChangeAccess
                            || command instanceof Command.Undo
                            || before.index() == 0)
                    .as("%s", command)
                    .isTrue();
        } else {
            assertThat(after.access()).isSameAs(before.access());
        }
    }

    /** S10: no suspect and no fenced broker leads, and an electable holder never stays without a leader. */
    private void leaderIsElectable(Partition partition) {
        BrokerId leader = partition.leader();
        if (leader == null) {
            assertThat(partition.holders()).as("%s", partition).noneMatch(after::electable);
        } else {
            Holder holder = partition.holder(leader);
            assertThat(holder != null && after.electable(holder))
                    .as("%s", partition)
                    .isTrue();
        }
    }

    private void setIsWellFormed(Partition partition) {
        List<BrokerId> brokers =
                partition.holders().stream().map(Holder::broker).toList();
        assertThat(brokers).as("%s", partition).isNotEmpty().doesNotHaveDuplicates();
        assertThat(partition.replicas()).containsAll(brokers);
        assertThat(partition.version()).isLessThanOrEqualTo(after.index());
        assertThat(partition.recoveries()).hasSizeLessThanOrEqualTo(5);
    }

    /** S4: epochs and versions only grow; a new leader has a new epoch. */
    private void numbersGrow(Partition old, Partition now) {
        assertThat(now.leaderEpoch()).isGreaterThanOrEqualTo(old.leaderEpoch());
        assertThat(now.version()).isGreaterThanOrEqualTo(old.version());
        assertThat(now.recoveryEpoch()).isGreaterThanOrEqualTo(old.recoveryEpoch());
        if (!Objects.equals(old.leader(), now.leader())) {
            assertThat(now.leaderEpoch().value()).isEqualTo(after.index());
        }
        if (now.hiddenTo() < old.hiddenTo() && now.leader() != null) {
            assertThat(now.leaderEpoch().value()).isEqualTo(after.index());
        }
        now.hidden()
                .forEach(range -> assertThat(after.undo().get(range.entry())).isNotNull());
        if (now.recoveryEpoch() == old.recoveryEpoch()) {
            assertThat(now.trimmedTo()).isGreaterThanOrEqualTo(old.trimmedTo());
        }
        // Like a trim, a hidden range leaves the version alone, unless an undo removes it.
        if (!old.hidden().equals(now.hidden()) && now.version() == old.version()) {
            assertThat(now.holders()).isEqualTo(old.holders());
        } else if (!old.tiered(now.tier(), 0)
                .trimmed(now.trimmedTo(), now.requestedTrim())
                .equals(now)) {
            assertThat(now.version()).isEqualTo(after.index());
        }
    }

    /** Only its own command changes a root, the tier has no gap, and a compacted topic has no segments. */
    private void tierIsSound(Partition old, Partition now, Command command) {
        assertThat(now.tier().equals(old.tier()) || command instanceof Command.ChangeTier)
                .isTrue();
        assertThat(now.tier().startOffset()).isBetween(old.tier().startOffset(), now.trimmedTo());
        assertThat(now.tier().isEmpty() || after.topicOf(now).supportsTiering()).isTrue();
    }

    /** S8: every removal leaves enough validated entries; only the leader adds one, or a recovery its winner. */
    private void removalLeavesEnough(Partition old, Partition now, Command command) {
        long validated = now.holders().stream().filter(after::validated).count();
        boolean removed = old.holders().stream().anyMatch(holder -> now.holder(holder.broker()) == null);
        if (removed) {
            assertThat(validated).as("%s", now).isGreaterThanOrEqualTo(after.minInsyncReplicas(now));
        }
        boolean added = now.holders().stream().anyMatch(holder -> old.holder(holder.broker()) == null);
        if (added) {
            assertThat(command).isInstanceOfAny(Command.ProposeHolders.class, Command.RecoverLeader.class);
        }
    }

    /** Partitions are only added, at the end; no settings ask for more holders than there are replicas. */
    private void topicIsSound(Topic topic, Command command) {
        for (PartitionUid uid : topic.partitions()) {
            Partition partition = Objects.requireNonNull(after.partition(uid));
            assertThat(after.minInsyncReplicas(partition)).isLessThanOrEqualTo(partition.fewestReplicas());
        }
        if (after.counters().featureLevel() < FeatureLevel.COMPACTION) {
            assertThat(TopicConfig.namesCompaction(topic.config().toMap(), Set.of()))
                    .isFalse();
        }
        Topic old = before.topic(topic.id());
        if (old == null) {
            assertThat(before.inTrash(topic.id()) ? topic.history().restoredIndex() : topic.version())
                    .isEqualTo(after.index());
            assertThat(changes.created()).contains(topic.id());
            return;
        }
        assertThat(topic.partitions()).startsWith(old.partitions().toArray(PartitionUid[]::new));
        boolean sameEntries = List.copyOf(before.undo().of(topic.id()))
                .equals(List.copyOf(after.undo().of(topic.id())));
        assertThat(changes.altered().contains(topic.id())).isEqualTo(!old.equals(topic) || !sameEntries);
        if (command instanceof Command.ChangeGrowth) {
            assertThat(topic).isEqualTo(old.with(topic.growth()));
        } else if (!old.equals(topic)) {
            assertThat(topic.version()).isEqualTo(after.index());
            assertThat(command).isInstanceOfAny(Command.AlterTopic.class, Command.Undo.class);
            assertThat(old.partitions())
                    .map(before::partition)
                    .filteredOn(partition -> partition.reassignment() == null)
                    .filteredOn(partition -> !(command instanceof Command.Undo)
                            || partition.hidden().isEmpty())
                    .allSatisfy(partition -> assertThat(after.partition(partition.uid()))
                            .isEqualTo(
                                    keepsLowerMinimum(old, topic, partition)
                                            ? partition.regrowing(after.index())
                                            : partition));
        }
    }

    private boolean keepsLowerMinimum(Topic old, Topic now, Partition partition) {
        int minimum = now.config().minInsyncReplicas();
        return after.counters().featureLevel() >= FeatureLevel.LONE_SURVIVOR
                && minimum <= old.config().minInsyncReplicas()
                && before.minInsyncReplicas(partition) < minimum;
    }

    /** L4: what is complete has ended. Every replica is on a registered broker. */
    private void reassignmentIsSound(Partition partition) {
        assertThat(partition.replicas()).doesNotHaveDuplicates().allMatch(replica -> after.broker(replica) != null);
        Reassignment move = partition.reassignment();
        if (move == null) {
            return;
        }
        Set<BrokerId> all = new TreeSet<>(move.from());
        all.addAll(move.to());
        assertThat(partition.replicas())
                .hasSameElementsAs(all)
                .startsWith(move.goal().toArray(BrokerId[]::new));
        List<BrokerId> inSync = new ArrayList<>(after.inSync(partition));
        inSync.retainAll(move.goal());
        int needed = after.minInsyncReplicas(partition);
        boolean complete = inSync.contains(partition.leader())
                && inSync.size() >= needed
                && (move.cancelled() || inSync.size() == move.goal().size());
        assertThat(complete).as("%s", partition).isFalse();
    }

    /** Replicas come and go only with a reassignment, and the leader is never the one that goes. */
    private void replicasChangeByReassignment(Partition old, Partition now, Command command) {
        if (old.replicas().equals(now.replicas())) {
            return;
        }
        boolean asked = command instanceof Command.Reassign || command instanceof Command.CancelReassign;
        assertThat(asked || old.reassignment() != null).as("%s", now).isTrue();
        boolean removed = !now.replicas().containsAll(old.replicas());
        if (removed) {
            assertThat(now.replicas()).as("%s", now).contains(now.leader());
            assertThat(now.removalIndex()).isEqualTo(after.index());
        }
        boolean added = !old.replicas().containsAll(now.replicas());
        if (added && old.removalIndex() > old.leaderEpoch().value()) {
            assertThat(now.leaderEpoch().value()).as("%s", now).isEqualTo(after.index());
        }
    }

    /** Each topic in the trash has one entry for its deletion, and no entry outlives its topic. */
    private void trashHasEntries() {
        List<FormerState> states =
                after.undo().all().stream().map(UndoEntry::former).toList();
        assertThat(states)
                .filteredOn(former -> former instanceof FormerState.DeletedTopic)
                .map(FormerState::topic)
                .containsExactlyInAnyOrderElementsOf(
                        after.trash().stream().map(Topic::id).toList());
        states.stream()
                .map(FormerState::topic)
                .filter(Objects::nonNull)
                .forEach(topic -> assertThat(after.storedTopic(topic)).isNotNull());
        assertThat(after.trash())
                .allMatch(topic -> after.topic(topic.id()) == null && after.tombstone(topic.id()) == null);
        assertThat(after.topics()).allMatch(topic -> topic.equals(after.topic(topic.name())));
    }

    private void changesAreListed(Partition old, Partition now) {
        assertThat(changes.partitions().contains(now.uid())).isEqualTo(!old.equals(now));
    }

    private void indexesAgree() {
        Map<BrokerId, Set<PartitionUid>> hosted = new HashMap<>();
        Map<BrokerId, Set<PartitionUid>> led = new HashMap<>();
        Set<PartitionUid> leaderless = new TreeSet<>();
        for (Topic topic : after.storedTopics().toList()) {
            for (int at = 0; at < topic.partitions().size(); at++) {
                Partition partition = Objects.requireNonNull(after.storedPartition(new PartitionId(topic.id(), at)));
                assertThat(partition.uid()).isEqualTo(topic.partitions().get(at));
                partition
                        .replicas()
                        .forEach(broker -> hosted.computeIfAbsent(broker, id -> new TreeSet<>())
                                .add(partition.uid()));
                BrokerId leader = partition.leader();
                if (leader != null) {
                    led.computeIfAbsent(leader, id -> new TreeSet<>()).add(partition.uid());
                } else {
                    leaderless.add(partition.uid());
                }
            }
        }
        assertThat(after.leaderless().stream().map(Partition::uid)).containsExactlyElementsOf(leaderless);
        for (int id = 1; id <= 6; id++) {
            BrokerId broker = new BrokerId(id);
            assertThat(after.partitionsOf(broker).stream().map(Partition::uid))
                    .containsExactlyElementsOf(hosted.getOrDefault(broker, Set.of()));
            assertThat(after.partitionsLedBy(broker).stream().map(Partition::uid))
                    .containsExactlyElementsOf(led.getOrDefault(broker, Set.of()));
        }
    }

    private void producerIdsGrow() {
        assertThat(after.counters().nextProducerId())
                .isGreaterThanOrEqualTo(before.counters().nextProducerId());
        assertThat(after.counters().nextPartitionUid())
                .isGreaterThanOrEqualTo(before.counters().nextPartitionUid());
        assertThat(after.timeMillis()).isGreaterThanOrEqualTo(before.timeMillis());
    }
}
