package io.thalweg.metadata.command;

import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.BrokerSecurity;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.CallResponse;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.RecoveryEvidence;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.UserAttempt;
import io.thalweg.metadata.model.access.SecretBytes;
import io.thalweg.metadata.model.undo.UndoTerms;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A change to the cluster metadata, as stored in the Raft log. A command contains every input that its effect depends
 * on: ids, placements and the time. Each command is a compare-and-set, so applying it twice is harmless.
 */
public sealed interface Command {

    /** Calls the method of the handler that belongs to this command. */
    <R> R dispatch(CommandHandler<R> handler);

    /** Registers the process of a broker, which gets its broker epoch by this. Sent by the broker itself. */
    record RegisterBroker(BrokerRegistration registration) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.registerBroker(this);
        }
    }

    /**
     * Marks a broker as degraded, or as healthy with {@code Cause.NONE}. Sent by the metadata leader or an operator.
     *
     * @param plannedIndex the index of the proposer's image; the command is rejected if the mark has changed since
     */
    record DegradeBroker(BrokerId broker, Degradation.Cause cause, String detail, long plannedIndex)
            implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.degradeBroker(this);
        }
    }

    /** Moves the leaderships of a degraded broker whose lease has ended. Sent by the metadata leader. */
    record MoveLeaders(BrokerIdentity broker) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.moveLeaders(this);
        }
    }

    /** The broker has a live session and an image at or above its registration. Sent by the metadata leader. */
    record ActivateBroker(BrokerIdentity broker) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.activateBroker(this);
        }
    }

    /** Ends the sessions of these brokers, and elects other leaders. Sent by the metadata leader. */
    record FenceBrokers(List<BrokerIdentity> brokers) implements Command {
        public FenceBrokers {
            brokers = List.copyOf(brokers);
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.fenceBrokers(this);
        }
    }

    /** Gives the broker no new leaders and replicas, or lifts that. Sent for an operator. */
    record DrainBroker(BrokerId broker, boolean drain, boolean decommission) implements Command {
        /** A drain that is not part of a decommission. */
        public DrainBroker(BrokerId broker, boolean drain) {
            this(broker, drain, false);
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.drainBroker(this);
        }
    }

    /** Drains the broker because its process stops; rejected while another one stops. Sent by the broker itself. */
    record StopBroker(BrokerIdentity broker) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.stopBroker(this);
        }
    }

    /** Creates a topic with replicas that the proposer placed. */
    record CreateTopic(
            TopicId topic, String name, boolean internal, Map<String, String> config, List<List<BrokerId>> replicas)
            implements Command {
        public CreateTopic {
            config = Collections.unmodifiableSortedMap(new TreeMap<>(config));
            replicas = replicas.stream().map(List::copyOf).toList();
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.createTopic(this);
        }
    }

    /**
     * Changes settings of a topic and adds partitions with replicas that the proposer placed.
     *
     * @param version of the topic that this was planned on
     * @param config settings that change; all others stay
     * @param reset settings that go back to their defaults
     * @param firstAdded index of the first added partition
     * @param added replicas of the added partitions, in order of preference
     */
    record AlterTopic(
            TopicId topic,
            long version,
            Map<String, String> config,
            Set<String> reset,
            int firstAdded,
            List<List<BrokerId>> added,
            GrowthTerms growth)
            implements Command {
        public AlterTopic {
            config = Collections.unmodifiableSortedMap(new TreeMap<>(config));
            reset = Collections.unmodifiableSortedSet(new TreeSet<>(reset));
            added = added.stream().map(List::copyOf).toList();
        }

        public AlterTopic(
                TopicId topic,
                long version,
                Map<String, String> config,
                Set<String> reset,
                int firstAdded,
                List<List<BrokerId>> added) {
            this(topic, version, config, reset, firstAdded, added, GrowthTerms.PLAIN);
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.alterTopic(this);
        }
    }

    /** Deletes a topic and leaves a tombstone. */
    record DeleteTopic(TopicId topic) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.deleteTopic(this);
        }
    }

    /** Drops the tombstone once every broker acted on it. Sent by the metadata leader. */
    record ForgetTopic(TopicId topic) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.forgetTopic(this);
        }
    }

    /** Changes holder sets of partitions that the proposer leads; each item is decided separately. */
    record ProposeHolders(BrokerIdentity proposer, List<HolderProposal> items) implements Command {
        public ProposeHolders {
            items = List.copyOf(items);
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.proposeHolders(this);
        }
    }

    /** Hands partitions that the proposer leads to other holders; each item is decided separately. */
    record HandOff(BrokerIdentity proposer, List<HandOffProposal> items) implements Command {
        public HandOff {
            items = List.copyOf(items);
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.handOff(this);
        }
    }

    /** Stores the placement of an indexed topic's keys. Unless misplaced, it counts only for that topic version. */
    record SetKeyPlacement(TopicId topic, long version, boolean misplaced) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.setKeyPlacement(this);
        }
    }

    /** Changes the mark, fences or absorbed offsets of a topic. */
    record ChangeGrowth(TopicId topic, GrowthChange change) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.changeGrowth(this);
        }
    }

    /** Raises the log start of partitions that the proposer leads; each item is decided separately. */
    record TrimPartitions(BrokerIdentity proposer, List<TrimProposal> items) implements Command {
        public TrimPartitions {
            items = List.copyOf(items);
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.trimPartitions(this);
        }
    }

    /**
     * The broker's replica lacks records that it acknowledged, or holds damaged ones. Sent by that broker, or in its
     * name by the leader that noticed.
     *
     * @param handledFault log index of the fault that the replica had handled before; a newer one in the image is this
     *     one, reported again
     */
    record ReportFault(BrokerIdentity broker, PartitionUid partition, long handledFault, String cause)
            implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.reportFault(this);
        }
    }

    /** Asks for a block of producer ids; {@code requestNumber} is 1 for the first of a broker epoch. */
    record AllocateProducerIds(BrokerIdentity broker, long requestNumber) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.allocateProducerIds(this);
        }
    }

    /** The metadata leader's time, the reported storage positions, and the brokers whose leases may be extended. */
    record Tick(long timeMillis, List<StoragePosition> positions, List<BrokerId> extendedLeases) implements Command {
        public Tick {
            positions = List.copyOf(positions);
            extendedLeases = List.copyOf(extendedLeases);
        }

        public Tick(long timeMillis, List<StoragePosition> positions) {
            this(timeMillis, positions, List.of());
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.tick(this);
        }
    }

    /** Changes nothing; whoever sees it applied has seen everything before it. */
    record Barrier() implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.barrier(this);
        }
    }

    /** The proposer's digest of its image at {@code imageIndex}; a replica that disagrees must halt. */
    record Digest(long imageIndex, long hash) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.digest(this);
        }
    }

    /**
     * Makes a leader although no validated holder is there; may lose committed records, and is recorded.
     *
     * @param evidence of replicas, at their brokers' registered epochs
     * @param forced by an operator: without evidence of every holder, and whatever the topic's durability
     * @param chosen the broker that shall lead, even if its log is damaged; the evidence must include it. Null for the
     *     undamaged replica with the longest log of the newest epoch
     * @param skipTo the end of the gap that new records follow, or 0
     */
    record RecoverLeader(
            PartitionUid partition,
            LeaderEpoch leaderEpoch,
            long version,
            List<RecoveryEvidence> evidence,
            boolean forced,
            String reason,
            @Nullable BrokerId chosen,
            long skipTo)
            implements Command {
        public RecoverLeader {
            evidence = List.copyOf(evidence);
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.recoverLeader(this);
        }
    }

    /** Begins reassignments; each item is decided separately. Sent for an operator. */
    record Reassign(List<ReplicaMove> items) implements Command {
        public Reassign {
            items = List.copyOf(items);
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.reassign(this);
        }
    }

    /** Cancels reassignments; each item is decided separately. Sent for an operator. */
    record CancelReassign(List<PartitionVersion> items) implements Command {
        public CancelReassign {
            items = List.copyOf(items);
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.cancelReassign(this);
        }
    }

    /** Takes a broker that drains and has no replicas out of the cluster for good. Sent for an operator. */
    record RemoveBroker(BrokerIdentity broker) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.removeBroker(this);
        }
    }

    /** Enables what belongs to the feature level, and admits no broker below it. Sent for an operator. */
    record FinaliseFeatures(int level) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.finaliseFeatures(this);
        }
    }

    /** Raises the feature level whatever the brokers support. The metadata leader decides it, in an upgrade step. */
    record RaiseFeatureLevel(int level) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.raiseFeatureLevel(this);
        }
    }

    /** How a broker is secured that registered before {@link FeatureLevel#ACCESS}. Sent by the broker itself. */
    record ReportSecurity(BrokerIdentity broker, BrokerSecurity security) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.reportSecurity(this);
        }
    }

    /**
     * Changes users, tokens, rules, quotas or the mode. Sent for a user whose rights the proposer has checked.
     *
     * @param plannedIndex of the image in which it checked them
     * @param bySuperUser only such a change makes a new version, so that no user can keep an administrator's changes
     *     stale by changing its own tokens
     * @param saltSeed random bytes for an image that has none yet, else empty
     */
    record ChangeAccess(long plannedIndex, boolean bySuperUser, SecretBytes saltSeed, AccessChange change)
            implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.changeAccess(this);
        }
    }

    /** Removes and then sets settings of a group, which need not exist. */
    record ConfigureGroup(String group, Map<String, String> set, List<String> unset) implements Command {
        public ConfigureGroup {
            set = Collections.unmodifiableMap(new TreeMap<>(set));
            unset = List.copyOf(unset);
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.configureGroup(this);
        }
    }

    /** Removes and then sets replication rates of a broker, or with id 0 the defaults of the cluster. */
    record SetBrokerRates(int broker, Map<String, Long> set, List<String> unset) implements Command {
        public SetBrokerRates {
            set = Collections.unmodifiableMap(new TreeMap<>(set));
            unset = List.copyOf(unset);
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.setBrokerRates(this);
        }
    }

    /** Removes and then sets defaults for new topics. */
    record SetTopicDefaults(Map<String, String> set, List<String> unset) implements Command {
        public SetTopicDefaults {
            set = Collections.unmodifiableMap(new TreeMap<>(set));
            unset = List.copyOf(unset);
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.setTopicDefaults(this);
        }
    }

    /** Changes the state of the object storage tier. */
    record ChangeTier(TierChange change) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.changeTier(this);
        }
    }

    /** Changes the schema registry. */
    record ChangeSchemas(SchemaChange change) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.changeSchemas(this);
        }
    }

    /** Applies a command, and keeps what it deletes in an entry. For a new topic, only the time is kept. */
    record Undoable(UndoTerms terms, Command command) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.undoable(this);
        }
    }

    /**
     * Restores the former state of an entry, and removes the entry.
     *
     * @param name the name of a restored topic
     * @param replaced the topic that has this name, and moves to the trash with these terms
     */
    record Undo(long entry, String name, @Nullable TopicId replaced, UndoTerms terms) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.undo(this);
        }
    }

    /** Makes the changes of entries final. Rejected if none of the entries exists. */
    record EndUndo(List<Long> entries) implements Command {
        public EndUndo {
            entries = List.copyOf(entries);
        }

        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.endUndo(this);
        }
    }

    /** Applies a command of an admin call at most once, and stores the result. Step 0 only fences earlier attempts. */
    record Once(UserAttempt attempt, long execution, int step, CallResponse response, Command command)
            implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.once(this);
        }
    }

    /** At feature level 4: applies {@code command} unless the client has replaced this attempt with a later one. */
    record Attempt(CallAttempt attempt, Command command) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.attempt(this);
        }
    }

    /** Bytes that this version cannot read. A leader never logs them, and a broker that finds them committed halts. */
    record Undecodable(String problem) implements Command {
        @Override
        public <R> R dispatch(CommandHandler<R> handler) {
            return handler.undecodable(this);
        }
    }
}
