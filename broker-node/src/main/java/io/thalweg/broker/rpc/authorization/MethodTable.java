package io.thalweg.broker.rpc.authorization;

import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The access requirement of each method of the client port. A method that is missing from this table is denied in every
 * access mode. Methods are listed by name, so that a broker does not load their message classes at startup; a test
 * compares the names with the services.
 */
final class MethodTable {
    private static final String CLUSTER = "thalweg.v1.ClusterService";
    private static final String PRODUCE = "thalweg.v1.ProduceService";
    private static final String FETCH = "thalweg.v1.FetchService";
    private static final String GROUP = "thalweg.v1.GroupService";
    private static final String TRANSACTION = "thalweg.v1.TransactionService";
    private static final String QUEUE_ADMIN = "thalweg.v1.QueueAdminService";
    private static final String ADMIN = "thalweg.v1.AdminService";
    private static final String ACCESS = "thalweg.v1.AccessService";

    private final Map<String, Need> needs = new HashMap<>();

    MethodTable() {
        add(Need.NOTHING, "grpc.health.v1.Health", "Check", "Watch");
        add(Need.NOTHING, "thalweg.v1.AuthService", "Login");

        add(Need.USER, "grpc.reflection.v1.ServerReflection", "ServerReflectionInfo");
        add(Need.USER, PRODUCE, "InitProducer");
        add(Need.USER, ADMIN, "DescribeFeatures");
        // The service lets users see to their own password and tokens, and super users to everybody's.
        add(Need.USER, ACCESS, "WhoAmI", "AlterUser", "CreateToken", "RevokeToken", "ListTokens");

        add(Need.RIGHTS_IN_HANDLER, CLUSTER, "GetMetadata", "WatchMetadata");
        add(Need.RIGHTS_IN_HANDLER, PRODUCE, "Produce", "ProduceStream", "CopyBatches");
        add(Need.RIGHTS_IN_HANDLER, FETCH, "Fetch", "FetchStream", "ListOffsets");
        add(Need.RIGHTS_IN_HANDLER, GROUP, "FindCoordinator", "Membership", "CommitOffsets", "FetchOffsets");
        add(Need.RIGHTS_IN_HANDLER, GROUP, "ListGroups", "DescribeGroup", "ResetOffsets", "DeleteGroup");
        add(Need.RIGHTS_IN_HANDLER, TRANSACTION, "FindTransactionCoordinator", "InitTransactions", "AddOffsets");
        add(Need.RIGHTS_IN_HANDLER, TRANSACTION, "EndTransaction", "ListTransactions", "DescribeTransaction");
        add(Need.RIGHTS_IN_HANDLER, TRANSACTION, "AbortTransaction");
        add(Need.RIGHTS_IN_HANDLER, "thalweg.v1.QueueService", "Receive", "Acknowledge");
        add(Need.RIGHTS_IN_HANDLER, QUEUE_ADMIN, "CreateQueue", "AlterQueue", "ListQueues", "DescribeQueue");
        add(Need.RIGHTS_IN_HANDLER, QUEUE_ADMIN, "ResetQueue", "DeleteQueue");
        add(Need.RIGHTS_IN_HANDLER, "thalweg.v1.StatisticsService", "DescribeStatistics", "DescribeLag");
        add(Need.RIGHTS_IN_HANDLER, "thalweg.v1.StatisticsService", "DescribeTopicUsage");

        add(Need.RIGHTS_OF_REQUEST, ADMIN, "CreateTopic", "AlterTopic", "DeleteTopic", "DescribeTopic");
        add(Need.RIGHTS_OF_REQUEST, ADMIN, "DescribePartitions", "DescribeReplicas", "DescribeCluster");
        add(Need.RIGHTS_OF_REQUEST, ADMIN, "DescribeVoters", "ListReassignments", "DrainBroker", "ChangeVoters");
        add(Need.RIGHTS_OF_REQUEST, ADMIN, "RecoverPartition", "ReassignPartition", "CancelReassignment");
        add(Need.RIGHTS_OF_REQUEST, ADMIN, "ReassignPartitions", "PlanRebalance", "TrimPartition");
        add(Need.RIGHTS_OF_REQUEST, ADMIN, "DecommissionBroker", "DemoteBroker", "FinaliseFeatureLevel");

        add(Need.SUPER_USER, ACCESS, "CreateUser", "DeleteUser", "ListUsers", "SetQuota", "ListQuotas");
        add(Need.SUPER_USER, ACCESS, "AddRules", "RemoveRules", "ListRules", "TestAccess");
        add(Need.SUPER_USER, ACCESS, "SetAccessMode", "DescribeAccess", "ExportAccess");

        add(Need.BROKER, ADMIN, "ReportReplicas");
    }

    private void add(Need need, String service, String... methods) {
        for (String method : methods) {
            needs.put(MethodDescriptor.generateFullMethodName(service, method), need);
        }
    }

    @Nullable
    Need need(String fullMethodName) {
        return needs.get(fullMethodName);
    }

    Set<String> methods() {
        return Set.copyOf(needs.keySet());
    }
}
