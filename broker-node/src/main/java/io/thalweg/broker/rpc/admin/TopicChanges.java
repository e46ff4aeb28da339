package io.thalweg.broker.rpc.admin;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.authentication.CallerPrincipal;
import io.thalweg.broker.rpc.cluster.ImageAnswers;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.GrowthTerms;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.RecordLimits;
import io.thalweg.metadata.model.TierSource;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.undo.FormerState;
import io.thalweg.metadata.model.undo.UndoEntry;
import io.thalweg.metadata.planning.AlterationPlan;
import io.thalweg.metadata.planning.AlterationPlanner;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.AlterTopicResponse;
import io.thalweg.proto.v1.CreateTopicRequest;
import io.thalweg.proto.v1.CreateTopicResponse;
import io.thalweg.proto.v1.DeleteTopicRequest;
import io.thalweg.proto.v1.DeleteTopicResponse;
import io.thalweg.proto.v1.DescribeTopicRequest;
import io.thalweg.proto.v1.DescribeTopicResponse;
import io.thalweg.proto.v1.ErrorReason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Creates, alters and deletes topics by name. Each looks at an image that holds all that was committed before, so that
 * it finds what another broker has just created and does not find what another broker has just deleted.
 */
final class TopicChanges {

    private static final int ALTER_ATTEMPTS = 5;

    private final TopicPlanning planning;
    private final Supplier<TopicRules.Guard> guards;
    private final Supplier<TopicRules.Growth> growths;
    private final UndoPolicy undo;
    private final FreshImages images;
    private final MetadataChanges proposals;
    private final Function<DescribeTopicRequest, CompletableFuture<DescribeTopicResponse>> describer;

    TopicChanges(
            TopicRules rules,
            FreshImages images,
            MetadataChanges proposals,
            Function<DescribeTopicRequest, CompletableFuture<DescribeTopicResponse>> describer) {
        this.planning = rules.planning();
        this.guards = rules.guards();
        this.growths = rules.growths();
        this.undo = rules.undo();
        this.images = images;
        this.proposals = proposals;
        this.describer = describer;
    }

    /** Turns a planned creation into the command to propose. */
    interface Creation {
        CompletableFuture<Command> command(ClusterImage image, Command.CreateTopic planned);
    }

    CompletableFuture<CreateTopicResponse> create(CreateTopicRequest request) {
        return create(request, (image, planned) -> CompletableFuture.completedFuture(undo.timed(image, planned)));
    }

    CompletableFuture<CreateTopicResponse> create(CreateTopicRequest request, Creation creation) {
        return images.next().thenCompose(image -> {
            TopicPlanning.Plan plan;
            try {
                plan = planning.plan(image, request);
            } catch (RejectedException e) {
                return CompletableFuture.failedFuture(e);
            }
            return creation.command(image, plan.command())
                    .thenCompose(proposal -> create(image, request, plan, proposal));
        });
    }

    private CompletableFuture<CreateTopicResponse> create(
            ClusterImage image, CreateTopicRequest request, TopicPlanning.Plan plan, Command proposal) {
        Command.CreateTopic command = plan.command();
        CreateTopicResponse.Builder response = CreateTopicResponse.newBuilder()
                .setPartitions(command.replicas().size())
                .setReplicas(command.replicas().get(0).size())
                .putAllConfig(ImageAnswers.settings(command.config()))
                .addAllWarnings(plan.warnings());
        if (request.getValidateOnly()) {
            return CompletableFuture.completedFuture(
                    response.setMetadataIndex(image.index()).build());
        }
        response.setTopicId(ByteString.copyFrom(command.topic().toBytes()));
        return proposals
                .responding(response.build())
                .accepted(proposal, true)
                .thenApply(index -> response.setMetadataIndex(index).build());
    }

    CompletableFuture<AlterTopicResponse> alter(AlterTopicRequest request) {
        return alter(
                new Caller(
                        guards.get(),
                        growths.get(),
                        CallerPrincipal.of(Context.current()).name()),
                request,
                ALTER_ATTEMPTS);
    }

    private record Caller(TopicRules.Guard guard, TopicRules.Growth growth, String user) {}

    private CompletableFuture<AlterTopicResponse> alter(Caller caller, AlterTopicRequest request, int attempts) {
        return images.next().thenCompose(image -> {
            AlterationPlan.Planned first;
            try {
                first = planning.plan(image, request);
            } catch (RejectedException e) {
                return CompletableFuture.failedFuture(e);
            }
            return caller.growth()
                    .terms(first, request.getForce())
                    .thenCompose(terms -> withTerms(image, first, terms))
                    .thenCompose(plan -> caller.guard()
                            .check(plan.before(), plan.after(), request.getForce(), () -> describe(plan.before()))
                            .thenCompose(warnings -> offer(image, caller.user(), plan, request.getNow())
                                    .thenCompose(
                                            offer -> alter(caller, image, request, plan, warnings, offer, attempts))));
        });
    }

    private static CompletableFuture<AlterationPlan.Planned> withTerms(
            ClusterImage image, AlterationPlan.Planned plan, GrowthTerms terms) {
        if (terms.equals(plan.command().growth())) {
            return CompletableFuture.completedFuture(plan);
        }
        return switch (AlterationPlanner.replan(image, plan, terms)) {
            case AlterationPlan.Planned planned -> CompletableFuture.completedFuture(planned);
            case AlterationPlan.Refused refused ->
                CompletableFuture.failedFuture(new RejectedException(Replies.failure(refused.rejection())));
        };
    }

    /** Empty if the alteration deletes no record, or completes a restore. */
    private CompletableFuture<Optional<UndoOffer>> offer(
            ClusterImage image, String user, AlterationPlan.Planned plan, boolean now) {
        Topic topic = plan.before();
        TopicConfig next = plan.after().config();
        if (!RecordLimits.deleteMore(topic.config(), next)
                || topic.config().retentionMillis() == TierSource.RESTORING_RETENTION_MILLIS) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        boolean hasEntries = !image.undo().of(topic.id()).isEmpty();
        return undo.forAlteration(image, user, topic, next, now)
                .thenCompose(offer -> offer.terms() == null || hasEntries
                        ? CompletableFuture.completedFuture(Optional.of(offer))
                        : describe(topic)
                                .handle((described, _) ->
                                        Optional.of(offer).filter(_ -> described == null || !isEmpty(described))));
    }

    /** Whether all leaders confirm that the topic has no records. */
    static boolean isEmpty(DescribeTopicResponse described) {
        return described.getPositionsList().stream()
                .allMatch(log -> !log.hasError() && log.getLogEnd() == log.getLogStart());
    }

    /** Somebody may alter the topic between plan and proposal: then plan anew on what it is by now. */
    private CompletableFuture<AlterTopicResponse> alter(
            Caller caller,
            ClusterImage image,
            AlterTopicRequest request,
            AlterationPlan.Planned plan,
            List<String> warnings,
            Optional<UndoOffer> offer,
            int attempts) {
        AlterTopicResponse.Builder response = response(plan).addAllWarnings(warnings);
        offer.map(UndoOffer::notice).ifPresent(response::setUndo);
        if (request.getValidateOnly()) {
            return CompletableFuture.completedFuture(
                    response.setMetadataIndex(image.index()).build());
        }
        if (!response.getChanged()) {
            return proposals
                    .responding(response.build())
                    .unchanged(image)
                    .thenApply(index -> response.setMetadataIndex(index).build());
        }
        MetadataChanges responding = proposals.responding(response.build());
        boolean isFinal = offer.isPresent() && offer.get().terms() == null;
        return responding
                .propose(offer.map(each -> each.wrap(plan.command())).orElse(plan.command()), true)
                .thenCompose(outcome -> {
                    boolean stale = outcome.reply() instanceof CommandReply.Rejected rejected
                            && rejected.reason() == RejectionReason.STALE_VERSION;
                    return stale && attempts > 1
                            ? alter(caller, request, attempts - 1)
                            : proposals
                                    .accepted(outcome)
                                    .thenCompose(index -> isFinal
                                            ? endAlterations(responding, image, plan.before())
                                                    .thenApply(_ -> index)
                                            : CompletableFuture.completedFuture(index))
                                    .thenApply(index ->
                                            response.setMetadataIndex(index).build());
                });
    }

    /** Storage follows the most generous settings of all entries, so a final alteration must end them. */
    private static CompletableFuture<?> endAlterations(MetadataChanges proposals, ClusterImage image, Topic topic) {
        List<Long> ids = image.undo().of(topic.id()).stream()
                .filter(entry -> entry.former() instanceof FormerState.AlteredTopic)
                .map(UndoEntry::id)
                .toList();
        return ids.isEmpty()
                ? CompletableFuture.completedFuture(ids)
                : proposals.propose(new Command.EndUndo(ids), false).exceptionallyCompose(MetadataChanges::unconfirmed);
    }

    /** Completes the response to an alteration, also a stored one. */
    static UnaryOperator<AlterTopicResponse> withUndoId(AlterTopicRequest request) {
        return response -> request.getValidateOnly() || !response.hasUndo()
                ? response
                : response.toBuilder()
                        .setUndo(UndoOffer.withId(response.getUndo(), response.getMetadataIndex()))
                        .build();
    }

    private static AlterTopicResponse.Builder response(AlterationPlan.Planned plan) {
        Topic after = plan.after();
        return AlterTopicResponse.newBuilder()
                .setTopicId(ByteString.copyFrom(after.id().toBytes()))
                .setPartitions(after.partitions().size())
                .putAllConfig(ImageAnswers.settings(after))
                .addAllWarnings(plan.warnings())
                .setChanged(!after.equals(plan.before()));
    }

    CompletableFuture<DeleteTopicResponse> delete(DeleteTopicRequest request) {
        return prepareDeletion(request)
                .thenCompose(deletion -> proposals
                        .responding(deletion.response())
                        .accepted(deletion.command(), false)
                        .thenApply(index -> deletion.response().toBuilder()
                                .setMetadataIndex(index)
                                .build()));
    }

    CompletableFuture<DeleteTopicResponse> planDeletion(DeleteTopicRequest request) {
        return prepareDeletion(request).thenApply(Deletion::response);
    }

    /** Completes the response to a deletion, also a stored one. */
    static DeleteTopicResponse withUndoId(DeleteTopicResponse response) {
        return response.toBuilder()
                .setUndo(UndoOffer.withId(response.getUndo(), response.getMetadataIndex()))
                .build();
    }

    private record Deletion(Command command, DeleteTopicResponse response) {}

    private CompletableFuture<Deletion> prepareDeletion(DeleteTopicRequest request) {
        TopicRules.Guard guard = guards.get();
        String user = CallerPrincipal.of(Context.current()).name();
        return images.next().thenCompose(image -> {
            Topic topic;
            try {
                topic = named(image, request.getName(), request.getTopicId());
                requireOfClients(topic);
            } catch (RejectedException e) {
                return CompletableFuture.failedFuture(e);
            }
            return guard.check(topic, null, request.getForce(), () -> describe(topic))
                    .thenCombine(undo.forTopic(image, user, topic, request.getNow()), (warnings, offer) -> {
                        var response = DeleteTopicResponse.newBuilder()
                                .addAllWarnings(warnings)
                                .setUndo(offer.notice());
                        return new Deletion(offer.wrap(new Command.DeleteTopic(topic.id())), response.build());
                    });
        });
    }

    /** The topic of that name, which rights are checked for; with an id, only if it is not a successor of that one. */
    static Topic named(ClusterImage image, String name, ByteString id) throws RejectedException {
        Topic topic = PartitionLookup.topic(image, ByteString.EMPTY, name);
        if (!id.isEmpty() && !topic.id().equals(PartitionLookup.id(id, name))) {
            throw new RejectedException(new Failure(
                    ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND,
                    "Topic " + name + " was deleted; the current topic with that name has a different id.",
                    Map.of("topic", name)));
        }
        return topic;
    }

    static void requireOfClients(Topic topic) throws RejectedException {
        if (topic.internal()) {
            throw new RejectedException(Failure.of(
                    ErrorReason.ERROR_REASON_INTERNAL_TOPIC, "Topic " + topic.name() + " is an internal topic."));
        }
    }

    private CompletableFuture<DescribeTopicResponse> describe(Topic topic) {
        return describer.apply(
                DescribeTopicRequest.newBuilder().setName(topic.name()).build());
    }
}
