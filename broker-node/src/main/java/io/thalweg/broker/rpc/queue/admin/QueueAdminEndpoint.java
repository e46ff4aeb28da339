package io.thalweg.broker.rpc.queue.admin;

import io.grpc.stub.StreamObserver;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.admin.FreshImages;
import io.thalweg.broker.rpc.admin.OperatorLog;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.group.GroupRights;
import io.thalweg.broker.rpc.queue.leader.QueueFailures;
import io.thalweg.broker.rpc.statistics.CallLimit;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.runtime.share.ShareGroups;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.proto.v1.AlterQueueRequest;
import io.thalweg.proto.v1.AlterQueueResponse;
import io.thalweg.proto.v1.CreateQueueRequest;
import io.thalweg.proto.v1.CreateQueueResponse;
import io.thalweg.proto.v1.DeleteQueueRequest;
import io.thalweg.proto.v1.DeleteQueueResponse;
import io.thalweg.proto.v1.DescribeQueueRequest;
import io.thalweg.proto.v1.DescribeQueueResponse;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ListQueuesRequest;
import io.thalweg.proto.v1.ListQueuesResponse;
import io.thalweg.proto.v1.QueueAdminServiceGrpc;
import io.thalweg.proto.v1.QueueOffset;
import io.thalweg.proto.v1.ResetQueueRequest;
import io.thalweg.proto.v1.ResetQueueResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The service that manages share groups. Thread-safe. */
public final class QueueAdminEndpoint extends QueueAdminServiceGrpc.QueueAdminServiceImplBase {
    private static final int PAGE_SIZE = 200;
    private static final int MAX_CONCURRENT_CENSUSES = 32;

    private final OperatorLog log = new OperatorLog();
    private final CallLimit censuses = new CallLimit(MAX_CONCURRENT_CENSUSES);
    private final ImageView view;
    private final FreshImages images;
    private final ShareGroups groups;
    private final QueueCensus census;

    public QueueAdminEndpoint(ImageView view, FreshImages images, ShareGroups groups, QueueCensus census) {
        this.view = view;
        this.images = images;
        this.groups = groups;
        this.census = census;
    }

    @Override
    public void createQueue(CreateQueueRequest request, StreamObserver<CreateQueueResponse> client) {
        respond(client, Operation.READ, request.getGroup(), (caller, group) -> {
            Map<String, String> settings = ShareSettingCatalogue.nativeSettings(request.getSettingsMap());
            return QueueFailures.attributed(
                            create(caller, group, settings), ShareGroups.Creation::created, caller, ClientEvent.QUEUES)
                    .thenApply(creation -> CreateQueueResponse.newBuilder()
                            .setCreated(creation.created())
                            .putAllSettings(ShareSettingCatalogue.effective(creation.storedSettings()))
                            .build());
        });
    }

    /** A group that exists ignores the settings, so its workers need nothing of the dead-letter topic. */
    private CompletableFuture<ShareGroups.Creation> create(Caller caller, GroupId group, Map<String, String> settings) {
        String topic = DeadLetterTopics.namedIn(settings);
        if (topic.isEmpty()) {
            return groups.create(group, settings);
        }
        // Copying is the default of a new group, so only the choice of the topic is attributed.
        Map<String, String> stored = new HashMap<>(settings);
        stored.putAll(DeadLetterTopics.attributed(caller, Map.of(ShareSettingCatalogue.DEAD_LETTER_TOPIC, topic)));
        return groups.describe(group)
                .thenApply(found -> new ShareGroups.Creation(false, found.storedSettings()))
                .exceptionallyCompose(problem -> isMissing(problem)
                        ? DeadLetterTopics.check(caller, view.image(), images::next, settings)
                                .thenCompose(allowed -> groups.create(group, stored))
                        : CompletableFuture.failedFuture(problem));
    }

    @Override
    public void alterQueue(AlterQueueRequest request, StreamObserver<AlterQueueResponse> client) {
        respond(client, Operation.ALTER_CONFIGS, request.getGroup(), (caller, group) -> {
            Map<String, String> defaults = ShareSettingCatalogue.NATIVE_DEFAULTS;
            Map<String, String> set = new HashMap<>(ShareSettingCatalogue.normalize(request.getSetMap()));
            Set<String> unset = new HashSet<>();
            for (String name : request.getUnsetList()) {
                if (request.containsSet(ShareSettingCatalogue.require(name).name())) {
                    throw new ShareException(
                            ShareError.INVALID_SETTING, "The setting " + name + " cannot be both changed and reset.");
                }
                // Kafka's defaults, which apply to an unset setting, skip or drop records.
                String nativeDefault = defaults.get(name);
                if (nativeDefault == null) {
                    unset.add(name);
                } else {
                    set.put(name, nativeDefault);
                }
            }
            Map<String, String> attributed = DeadLetterTopics.attributed(caller, set);
            var altered = DeadLetterTopics.check(caller, view.image(), images::next, set)
                    .thenCompose(allowed -> requireUnread(group, DeadLetterTopics.namedIn(set)))
                    .thenCompose(unread -> groups.alter(group, defaults, attributed, unset, false));
            return log.tell(altered, stored -> "Queue " + group + ": settings changed to " + stored)
                    .thenApply(stored -> AlterQueueResponse.newBuilder()
                            .putAllSettings(ShareSettingCatalogue.effective(stored))
                            .build());
        });
    }

    /** A group that read its own dead letters would fail on them again, and write new ones without end. */
    private CompletableFuture<Void> requireUnread(GroupId group, String deadLetterTopic) {
        Topic topic = view.image().topic(deadLetterTopic);
        if (topic == null) {
            return CompletableFuture.allOf();
        }
        return groups.describe(group)
                .thenAccept(found -> {
                    if (found.startOffsets().keySet().stream()
                            .anyMatch(read -> read.topic().equals(topic.id()))) {
                        throw new ShareException(
                                ShareError.INVALID_SETTING,
                                "Queue " + group + " reads topic " + deadLetterTopic
                                        + ", so it needs another topic for its dead letters.");
                    }
                })
                .exceptionallyCompose(problem ->
                        isMissing(problem) ? CompletableFuture.allOf() : CompletableFuture.failedFuture(problem));
    }

    private static boolean isMissing(Throwable problem) {
        return QueueFailures.of(problem).reason() == ErrorReason.ERROR_REASON_GROUP_NOT_FOUND;
    }

    @Override
    public void listQueues(ListQueuesRequest request, StreamObserver<ListQueuesResponse> client) {
        respond(client, caller -> {
            Predicate<String> visibleGroup = caller.visible(ResourceType.GROUP);
            Predicate<String> visibleTopic = caller.visible(ResourceType.TOPIC);
            return censuses.run(() -> imageWithCoordinators()
                    .thenCompose(census::allGroups)
                    .thenCompose(all -> {
                        List<ShareGroupDescription> rest = all.stream()
                                .filter(each -> each.group().value().compareTo(request.getAfter()) > 0
                                        && visibleGroup.test(each.group().value()))
                                .toList();
                        List<ShareGroupDescription> page = rest.subList(0, Math.min(rest.size(), PAGE_SIZE));
                        return census.progress(page, visibleTopic, !request.getSkipFigures())
                                .thenApply(topics -> QueueAdminMessages.page(page, topics, rest.size() > PAGE_SIZE));
                    }));
        });
    }

    @Override
    public void describeQueue(DescribeQueueRequest request, StreamObserver<DescribeQueueResponse> client) {
        respond(client, Operation.DESCRIBE, request.getGroup(), (caller, group) -> {
            Predicate<String> visibleTopic = caller.visible(ResourceType.TOPIC);
            return censuses.run(() -> groups.describe(group)
                    .thenCompose(found -> census.progress(List.of(found), visibleTopic, !request.getSkipFigures())
                            .thenApply(topics -> QueueAdminMessages.description(found, topics, visibleTopic))));
        });
    }

    @Override
    public void resetQueue(ResetQueueRequest request, StreamObserver<ResetQueueResponse> client) {
        respond(client, Operation.READ, request.getGroup(), (caller, group) -> {
            List<String> topics = request.getOffsetsList().stream()
                    .map(QueueOffset::getTopic)
                    .distinct()
                    .toList();
            if (topics.isEmpty()) {
                throw new RejectedException(Failure.invalid("A reset must have at least one offset."));
            }
            for (String topic : topics) {
                caller.require(Right.topic(Operation.READ, topic));
            }
            CompletableFuture<Void> reset = resolve(view.image(), request)
                    .exceptionallyCompose(
                            perhapsOutdated -> images.next().thenCompose(image -> resolve(image, request)))
                    .thenCompose(offsets -> groups.create(group, ShareSettingCatalogue.NATIVE_DEFAULTS)
                            .thenCompose(exists -> requireNoLocks(group, offsets::containsKey, request.getForce()))
                            .thenCompose(idle -> groups.reset(group, offsets)));
            return log.tell(reset, done -> "Queue " + group + ": offsets of " + topics + " reset")
                    .thenApply(done -> ResetQueueResponse.getDefaultInstance());
        });
    }

    private static CompletableFuture<Map<PartitionId, Long>> resolve(ClusterImage image, ResetQueueRequest request) {
        Map<PartitionId, Long> offsets = new HashMap<>();
        try {
            for (QueueOffset offset : request.getOffsetsList()) {
                Topic topic = image.topic(offset.getTopic());
                if (topic == null) {
                    throw new RejectedException(PartitionLookup.unknownTopic(offset.getTopic()));
                }
                PartitionLookup.partition(image, topic, offset.getPartition());
                String name = topic.name() + "-" + offset.getPartition();
                if (topic.internal()) {
                    throw new RejectedException(Failure.invalid("A queue cannot read the internal " + name + "."));
                }
                if (offset.getOffset() < 0) {
                    throw new RejectedException(Failure.invalid("The offset of " + name + " must not be negative."));
                }
                if (offsets.put(new PartitionId(topic.id(), offset.getPartition()), offset.getOffset()) != null) {
                    throw new RejectedException(Failure.invalid("The request has two offsets for " + name + "."));
                }
            }
        } catch (RejectedException e) {
            return CompletableFuture.failedFuture(e);
        }
        return CompletableFuture.completedFuture(offsets);
    }

    @Override
    public void deleteQueue(DeleteQueueRequest request, StreamObserver<DeleteQueueResponse> client) {
        respond(client, Operation.DELETE, request.getGroup(), (caller, group) -> {
            CompletableFuture<Void> deleted = requireNoLocks(group, partition -> true, request.getForce())
                    .thenCompose(idle -> groups.delete(group));
            return log.tell(deleted, done -> "Queue " + group + " deleted")
                    .thenApply(done -> DeleteQueueResponse.getDefaultInstance());
        });
    }

    /**
     * Native workers are not members, so their locks are the only sign that a group is in use. A partition without a
     * stored start offset has delivered nothing.
     */
    private CompletableFuture<Void> requireNoLocks(GroupId group, Predicate<PartitionId> affected, boolean force) {
        if (force) {
            return CompletableFuture.allOf();
        }
        return groups.describe(group).thenCompose(found -> {
            List<ShareKey> keys = found.startOffsets().keySet().stream()
                    .filter(affected)
                    .map(partition -> new ShareKey(group, partition))
                    .toList();
            return census.figures(keys)
                    .thenAccept(figures -> requireNoLocks(group, figures.values(), keys.size() - figures.size()));
        });
    }

    private static void requireNoLocks(GroupId group, Collection<ShareFigures> figures, int unknownPartitions) {
        long locked = figures.stream().mapToLong(ShareFigures::inFlight).sum();
        if (locked > 0) {
            throw new ShareException(
                    ShareError.GROUP_NOT_EMPTY,
                    "Workers of queue " + group + " hold locks on " + locked + " of its records; stop them"
                            + " and wait for the locks to end, or force the change (--force).");
        }
        if (unknownPartitions > 0) {
            throw new ShareException(
                    ShareError.NOT_LEADER,
                    "Workers of queue " + group + " may hold locks, because no leader responded for "
                            + unknownPartitions + " of its partitions; retry, or force the change (--force).");
        }
    }

    /** This broker's image may be older than the coordinator topic, and would then list no groups. */
    private CompletableFuture<ClusterImage> imageWithCoordinators() {
        ClusterImage known = view.image();
        return known.topic(GroupCoordinators.TOPIC) != null ? CompletableFuture.completedFuture(known) : images.next();
    }

    private interface Request<T> {
        CompletableFuture<T> run(Caller caller) throws RejectedException;
    }

    private interface GroupRequest<T> {
        CompletableFuture<T> run(Caller caller, GroupId group) throws RejectedException;
    }

    private <T> void respond(StreamObserver<T> client, Operation operation, String name, GroupRequest<T> request) {
        respond(client, caller -> {
            GroupId group = new GroupRights(caller).group(operation, name);
            return request.run(caller, group).exceptionallyCompose(problem -> failed(QueueFailures.of(problem, group)));
        });
    }

    private static <T> CompletableFuture<T> failed(Failure failure) {
        return CompletableFuture.failedFuture(new RejectedException(failure));
    }

    private <T> void respond(StreamObserver<T> client, Request<T> request) {
        CompletableFuture<T> outcome;
        try {
            QueueFailures.requireLevel(view.image());
            outcome = request.run(Caller.current());
        } catch (RejectedException | ShareException e) {
            outcome = CompletableFuture.failedFuture(e);
        }
        Replies.send(outcome.exceptionallyCompose(problem -> failed(QueueFailures.of(problem))), client);
    }
}
