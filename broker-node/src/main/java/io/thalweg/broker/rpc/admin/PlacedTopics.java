package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.metadata.codec.GrowthCodec;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.GrowthTerms;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.TopicDefaults;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.planning.AlterationPlan;
import io.thalweg.metadata.planning.AlterationPlanner;
import io.thalweg.metadata.planning.AlterationRequest;
import io.thalweg.metadata.planning.DefaultedSettings;
import io.thalweg.metadata.planning.TopicPlan;
import io.thalweg.metadata.planning.TopicPlanner;
import io.thalweg.metadata.planning.TopicRequest;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.CreateTopicRequest;
import io.thalweg.proto.v1.ReplicaPlacement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Plans topics with the planner of the metadata, on this broker's image; the apply checks again on its own. */
public final class PlacedTopics implements TopicPlanning {

    private final Supplier<UUID> ids;
    private final LongSupplier seeds;
    private final Supplier<TopicDefaults> configured;

    /**
     * Creates the planning.
     *
     * @param ids random ids
     * @param seeds decide between brokers that are equally good
     * @param configured the topic defaults in the brokers' configuration
     */
    public PlacedTopics(Supplier<UUID> ids, LongSupplier seeds, Supplier<TopicDefaults> configured) {
        this.configured = configured;
        this.ids = ids;
        this.seeds = seeds;
    }

    @Override
    public Plan plan(ClusterImage image, CreateTopicRequest request) throws RejectedException {
        var settings = DefaultedSettings.ofNewTopic(image, configured.get(), request.getName(), request.getConfigMap());
        TopicRequest wanted = new TopicRequest(
                request.getName(),
                request.getPartitions(),
                request.getReplicas(),
                settings.config(),
                placement(request.getPlacementList()));
        Plan plan = accepted(TopicPlanner.plan(image, wanted, new TopicId(ids.get()), seeds.getAsLong()));
        return new Plan(plan.command(), settings.warningsWith(plan.warnings()));
    }

    @Override
    public AlterationPlan.Planned plan(ClusterImage image, AlterTopicRequest request) throws RejectedException {
        var settings = DefaultedSettings.ofAlteration(
                image,
                configured.get(),
                request.getName(),
                request.getConfigMap(),
                new HashSet<>(request.getResetConfigList()));
        AlterationRequest wanted = new AlterationRequest(
                request.getName(),
                settings.config(),
                settings.reset(),
                request.getPartitions(),
                placement(request.getPlacementList()),
                copiedSplits(request));
        AlterationPlan plan = AlterationPlanner.plan(image, wanted, seeds.getAsLong());
        if (plan instanceof AlterationPlan.Planned planned) {
            return new AlterationPlan.Planned(
                    planned.command(), planned.before(), planned.after(), settings.warningsWith(planned.warnings()));
        }
        throw new RejectedException(Replies.failure(((AlterationPlan.Refused) plan).rejection()));
    }

    /**
     * Plans the coordinator topic.
     *
     * @throws RejectedException while fewer brokers than {@code replicas} can take replicas
     */
    public Plan planCoordinator(ClusterImage image, int replicas) throws RejectedException {
        return accepted(TopicPlanner.planCoordinator(image, replicas, new TopicId(ids.get()), seeds.getAsLong()));
    }

    private static List<Split> copiedSplits(AlterTopicRequest request) throws RejectedException {
        try {
            return GrowthTerms.copied(GrowthCodec.readSplits(request.getCopiedSplitsList()))
                    .splits();
        } catch (IllegalArgumentException e) {
            throw new RejectedException(Failure.invalid("copied_splits is invalid: " + e.getMessage()));
        }
    }

    private static List<List<BrokerId>> placement(List<ReplicaPlacement> wanted) throws RejectedException {
        List<List<BrokerId>> placement = new ArrayList<>();
        for (ReplicaPlacement partition : wanted) {
            placement.add(ReplicaMoves.brokers(partition.getBrokersList()));
        }
        return placement;
    }

    private static Plan accepted(TopicPlan plan) throws RejectedException {
        Optional<CommandReply.Rejected> refused = plan.fold(planned -> Optional.empty(), Optional::of);
        if (refused.isPresent()) {
            throw new RejectedException(Replies.failure(refused.get()));
        }
        return plan.fold(planned -> new Plan(planned.command(), planned.warnings()), rejection -> {
            throw new IllegalStateException("refused after all: " + rejection);
        });
    }
}
