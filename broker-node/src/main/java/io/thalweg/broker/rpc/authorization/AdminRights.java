package io.thalweg.broker.rpc.authorization;

import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.model.TopicNames;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.CreateTopicRequest;
import io.thalweg.proto.v1.DeleteTopicRequest;
import io.thalweg.proto.v1.DescribeClusterResponse;
import io.thalweg.proto.v1.DescribeReplicasRequest;
import io.thalweg.proto.v1.DescribeStatisticsResponse;
import io.thalweg.proto.v1.ListReassignmentsResponse;
import io.thalweg.proto.v1.PartitionName;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rights that requests of the admin service need, and what of its answers a caller may see. */
final class AdminRights {
    private static final Right CREATE_ANY = Right.cluster(Operation.CREATE);
    private static final Right DESCRIBE_CLUSTER = Right.cluster(Operation.DESCRIBE);

    /** Who may move every partition may see their names. */
    private static final Right ALTER_CLUSTER = Right.cluster(Operation.ALTER);

    /** A partition as the problems of a cluster list them: {@code ...: orders-0, bills-3; ...}. */
    private static final Pattern LISTED_PARTITION = Pattern.compile("(?<=[:,] )([\\w.-]+)-\\d+(?=[,;]|$)");

    /** A partition as the warnings of tiering name it. */
    private static final Pattern NAMED_PARTITION = Pattern.compile("(?<=partition )([\\w.-]+)[-/]\\d+(?=[: ])");

    /** A group or queue as the warnings of retention name it. Its name may contain any text. */
    private static final Pattern NAMED_READER =
            Pattern.compile("(?s)(?<=(?:group|queue) \")(.*)(?=\" (?:holds|has lost) )");

    private AdminRights() {}

    static void describeCluster(Caller caller, Object request) throws RejectedException {
        caller.require(DESCRIBE_CLUSTER);
    }

    static void alterCluster(Caller caller, Object request) throws RejectedException {
        caller.require(ALTER_CLUSTER);
    }

    static void createTopic(Caller caller, CreateTopicRequest request) throws RejectedException {
        if (TopicNames.isMirrorState(request.getName())) {
            caller.require(ALTER_CLUSTER);
        } else {
            requireEither(caller, CREATE_ANY, Right.topic(Operation.CREATE, request.getName()));
        }
    }

    static void deleteTopic(Caller caller, DeleteTopicRequest request) throws RejectedException {
        caller.require(Right.topic(Operation.DELETE, request.getName()));
    }

    static void describeReplicas(Caller caller, DescribeReplicasRequest request) throws RejectedException {
        caller.require(DESCRIBE_CLUSTER);
        requireEither(caller, ALTER_CLUSTER, Right.topic(Operation.DESCRIBE, request.getTopic()));
    }

    /** Who has neither is told of the narrow one. */
    private static void requireEither(Caller caller, Right wide, Right narrow) throws RejectedException {
        caller.require(caller.grants().allows(wide) ? wide : narrow);
    }

    /** A request that changes nothing still shows the settings, so it counts as a change of them. */
    static void alterTopic(Caller caller, AlterTopicRequest request) throws RejectedException {
        if (request.getPartitions() != 0) {
            caller.require(Right.topic(Operation.ALTER, request.getName()));
        }
        if (request.getPartitions() == 0 || request.getConfigCount() > 0 || request.getResetConfigCount() > 0) {
            caller.require(Right.topic(Operation.ALTER_CONFIGS, request.getName()));
        }
        if (request.getCopiedSplitsCount() > 0) {
            caller.require(ALTER_CLUSTER);
        }
        if (request.getForce()) {
            // Like a trim, a forced change deletes unfinished jobs.
            caller.require(Right.topic(Operation.DELETE, request.getName()));
        }
    }

    /** The answer, of the same type, without topics that the caller may not see. Counts stay as they are. */
    static Object visiblePart(Caller caller, Object answer) {
        if (caller.may(ALTER_CLUSTER)) {
            return answer;
        }
        Predicate<String> visible = caller.visible(ResourceType.TOPIC);
        if (answer instanceof DescribeClusterResponse cluster) {
            return cluster.toBuilder()
                    .clearOffline()
                    .addAllOffline(visibleOf(cluster.getOfflineList(), visible))
                    .clearRecovered()
                    .addAllRecovered(visibleOf(cluster.getRecoveredList(), visible))
                    .clearProblems()
                    .addAllProblems(masked(cluster.getProblemsList(), LISTED_PARTITION, visible))
                    .clearWarnings()
                    .addAllWarnings(masked(
                            masked(cluster.getWarningsList(), NAMED_READER, caller.visible(ResourceType.GROUP)),
                            NAMED_PARTITION,
                            visible))
                    .build();
        }
        if (answer instanceof DescribeStatisticsResponse statistics) {
            var result = statistics.toBuilder();
            for (var broker : result.getBrokersBuilderList()) {
                if (broker.hasTier()) {
                    List<String> warnings = masked(broker.getTier().getWarningsList(), NAMED_PARTITION, visible);
                    broker.getTierBuilder().clearWarnings().addAllWarnings(warnings);
                }
            }
            return result.build();
        }
        if (answer instanceof ListReassignmentsResponse moves) {
            return moves.toBuilder()
                    .clearReassignments()
                    .addAllReassignments(moves.getReassignmentsList().stream()
                            .filter(each -> visible.test(each.getMove().getTopic()))
                            .toList())
                    .build();
        }
        return answer;
    }

    private static List<PartitionName> visibleOf(List<PartitionName> partitions, Predicate<String> visible) {
        return partitions.stream()
                .filter(partition -> visible.test(partition.getTopic()))
                .toList();
    }

    private static List<String> masked(List<String> texts, Pattern partition, Predicate<String> visible) {
        return texts.stream()
                .map(text -> partition
                        .matcher(text)
                        .replaceAll(found ->
                                visible.test(found.group(1)) ? Matcher.quoteReplacement(found.group()) : "(hidden)"))
                .toList();
    }
}
