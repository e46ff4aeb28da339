package io.thalweg.cli.console;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.internal.rpc.WireCalls;
import io.thalweg.proto.console.LetterOrder;
import io.thalweg.proto.console.LetterQuery;
import io.thalweg.proto.console.NewRecord;
import io.thalweg.proto.console.Nothing;
import io.thalweg.proto.console.QuotaText;
import io.thalweg.proto.console.ResetPlan;
import io.thalweg.proto.console.ResetRequest;
import io.thalweg.proto.console.ScanRequest;
import io.thalweg.proto.console.TokenOrder;
import io.thalweg.proto.console.TopicToEmpty;
import io.thalweg.proto.console.UserCredential;
import io.thalweg.proto.v1.AbortTransactionRequest;
import io.thalweg.proto.v1.AccessChangeResponse;
import io.thalweg.proto.v1.AlterQueueRequest;
import io.thalweg.proto.v1.AlterQueueResponse;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.AlterTopicResponse;
import io.thalweg.proto.v1.CancelReassignmentRequest;
import io.thalweg.proto.v1.CancelReassignmentResponse;
import io.thalweg.proto.v1.ChangeRulesRequest;
import io.thalweg.proto.v1.ChangeRulesResponse;
import io.thalweg.proto.v1.CreateTopicRequest;
import io.thalweg.proto.v1.CreateTopicResponse;
import io.thalweg.proto.v1.DeleteGroupRequest;
import io.thalweg.proto.v1.DeleteQueueRequest;
import io.thalweg.proto.v1.DeleteQueueResponse;
import io.thalweg.proto.v1.DeleteTopicRequest;
import io.thalweg.proto.v1.DeleteTopicResponse;
import io.thalweg.proto.v1.DeleteUserRequest;
import io.thalweg.proto.v1.DemoteBrokerRequest;
import io.thalweg.proto.v1.DemoteBrokerResponse;
import io.thalweg.proto.v1.DescribeClusterRequest;
import io.thalweg.proto.v1.DescribeClusterResponse;
import io.thalweg.proto.v1.DescribeGroupRequest;
import io.thalweg.proto.v1.DescribeGroupResponse;
import io.thalweg.proto.v1.DescribeLagRequest;
import io.thalweg.proto.v1.DescribeLagResponse;
import io.thalweg.proto.v1.DescribeQueueRequest;
import io.thalweg.proto.v1.DescribeQueueResponse;
import io.thalweg.proto.v1.DescribeStatisticsRequest;
import io.thalweg.proto.v1.DescribeStatisticsResponse;
import io.thalweg.proto.v1.DescribeTopicRequest;
import io.thalweg.proto.v1.DescribeTopicResponse;
import io.thalweg.proto.v1.DescribeTopicUsageRequest;
import io.thalweg.proto.v1.DescribeTopicUsageResponse;
import io.thalweg.proto.v1.DescribeTransactionRequest;
import io.thalweg.proto.v1.DescribeTransactionResponse;
import io.thalweg.proto.v1.DescribeVotersRequest;
import io.thalweg.proto.v1.DescribeVotersResponse;
import io.thalweg.proto.v1.DrainBrokerRequest;
import io.thalweg.proto.v1.DrainBrokerResponse;
import io.thalweg.proto.v1.ListQueuesRequest;
import io.thalweg.proto.v1.ListQueuesResponse;
import io.thalweg.proto.v1.ListQuotasRequest;
import io.thalweg.proto.v1.ListQuotasResponse;
import io.thalweg.proto.v1.ListReassignmentsRequest;
import io.thalweg.proto.v1.ListReassignmentsResponse;
import io.thalweg.proto.v1.ListRulesRequest;
import io.thalweg.proto.v1.ListRulesResponse;
import io.thalweg.proto.v1.ListTokensRequest;
import io.thalweg.proto.v1.ListTokensResponse;
import io.thalweg.proto.v1.ListTransactionsRequest;
import io.thalweg.proto.v1.ListUsersRequest;
import io.thalweg.proto.v1.ListUsersResponse;
import io.thalweg.proto.v1.ReassignPartitionRequest;
import io.thalweg.proto.v1.ReassignPartitionResponse;
import io.thalweg.proto.v1.RevokeTokenRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The calls that a browser can make, by service and method. Most go to the cluster as they are. What is missing here
 * cannot be called. A row loads its messages when it is asked for, so that the first page is quick. Thread-safe.
 */
final class CallTable {
    private static final String PACKAGE = "thalweg.v1.";
    private static final long HEAP_PER_LARGE_CALL = 256L << 20;

    /** For calls that unpack batches or ask every partition: one at a time in a small heap, two at most. */
    private final Bulkhead large =
            new Bulkhead(Runtime.getRuntime().maxMemory() < 2 * HEAP_PER_LARGE_CALL ? 1 : 2, Duration.ofSeconds(2));

    /** Two users who redeliver the same letters at the same time would send them twice. */
    private final Bulkhead resolving = new Bulkhead(1, Duration.ofSeconds(2));

    /**
     * @param changes true also for the plan of a change
     * @param request the empty request
     * @param work waits for the cluster; what it returns makes the answer without waiting
     */
    record Call(boolean changes, Message request, BiFunction<ThalwegClient, Message, Supplier<Message>> work) {}

    Call find(String name) {
        return switch (name) {
            case "AdminService/DescribeCluster" ->
                question(name, DescribeClusterRequest.getDefaultInstance(), DescribeClusterResponse.parser());
            case "AdminService/DescribeVoters" ->
                question(name, DescribeVotersRequest.getDefaultInstance(), DescribeVotersResponse.parser());
            case "AdminService/DescribeTopic" ->
                question(name, DescribeTopicRequest.getDefaultInstance(), DescribeTopicResponse.parser());
            case "AdminService/ListReassignments" ->
                question(name, ListReassignmentsRequest.getDefaultInstance(), ListReassignmentsResponse.parser());
            case "StatisticsService/DescribeStatistics" ->
                question(name, DescribeStatisticsRequest.getDefaultInstance(), DescribeStatisticsResponse.parser());
            case "StatisticsService/DescribeLag" ->
                question(name, DescribeLagRequest.getDefaultInstance(), DescribeLagResponse.parser());
            case "StatisticsService/DescribeTopicUsage" ->
                question(name, DescribeTopicUsageRequest.getDefaultInstance(), DescribeTopicUsageResponse.parser());
            case "GroupService/DescribeGroup" ->
                new Call(
                        false,
                        DescribeGroupRequest.getDefaultInstance(),
                        (client, asked) -> parsed(
                                DescribeGroupResponse.parser(),
                                new WireCalls(client.admin())
                                        .askCoordinator(
                                                ((DescribeGroupRequest) asked).getGroup(),
                                                PACKAGE + name,
                                                asked.toByteArray())));
            case "ConsoleService/ListTopics" ->
                new Call(false, Nothing.getDefaultInstance(), (client, asked) -> ClientWork.listTopics(client));
            case "ConsoleService/CheckHealth" ->
                own(false, Nothing.getDefaultInstance(), (client, asked) -> ClientWork.checkHealth(client));
            case "ConsoleService/ScanRecords" ->
                own(
                        false,
                        ScanRequest.getDefaultInstance(),
                        (client, asked) -> large.run(() -> ClientWork.scan(client, (ScanRequest) asked)));
            default -> findAccessCall(name);
        };
    }

    private Call findAccessCall(String name) {
        return switch (name) {
            case "AccessService/ListUsers" ->
                question(name, ListUsersRequest.getDefaultInstance(), ListUsersResponse.parser());
            case "AccessService/ListRules" ->
                question(name, ListRulesRequest.getDefaultInstance(), ListRulesResponse.parser());
            case "AccessService/ListTokens" ->
                question(name, ListTokensRequest.getDefaultInstance(), ListTokensResponse.parser());
            case "AccessService/ListQuotas" ->
                question(name, ListQuotasRequest.getDefaultInstance(), ListQuotasResponse.parser());
            case "AccessService/RevokeToken" ->
                change(name, RevokeTokenRequest.getDefaultInstance(), AccessChangeResponse.parser());
            case "ConsoleService/IssueToken" ->
                own(
                        true,
                        TokenOrder.getDefaultInstance(),
                        (client, asked) -> ClientWork.issueToken(client, (TokenOrder) asked));
            case "ConsoleService/SetLimits" ->
                done(
                        QuotaText.getDefaultInstance(),
                        (client, asked) -> ClientWork.setLimits(client, (QuotaText) asked));
            default -> findDeadLetterCall(name);
        };
    }

    private Call findDeadLetterCall(String name) {
        return switch (name) {
            case "ConsoleService/ListDeadLetters" ->
                own(
                        false,
                        LetterQuery.getDefaultInstance(),
                        (client, asked) -> large.run(() -> DeadLetterWork.list(client, (LetterQuery) asked)));
            case "ConsoleService/PlanLetters" ->
                own(
                        true,
                        LetterOrder.getDefaultInstance(),
                        (client, asked) -> large.run(() -> DeadLetterWork.resolve(client, (LetterOrder) asked, false)));
            case "ConsoleService/ResolveLetters" ->
                own(
                        true,
                        LetterOrder.getDefaultInstance(),
                        (client, asked) -> resolving.run(
                                () -> large.run(() -> DeadLetterWork.resolve(client, (LetterOrder) asked, true))));
            default -> findTransactionCall(name);
        };
    }

    private Call findTransactionCall(String name) {
        return switch (name) {
            case "TransactionService/ListTransactions" ->
                own(
                        false,
                        ListTransactionsRequest.getDefaultInstance(),
                        (client, asked) ->
                                large.run(() -> TransactionWork.list(client, (ListTransactionsRequest) asked)));
            case "TransactionService/DescribeTransaction" ->
                new Call(
                        false,
                        DescribeTransactionRequest.getDefaultInstance(),
                        (client, asked) -> parsed(
                                DescribeTransactionResponse.parser(),
                                new WireCalls(client.admin())
                                        .askTransactionCoordinator(
                                                ((DescribeTransactionRequest) asked).getTransactionalId(),
                                                PACKAGE + name,
                                                asked.toByteArray())));
            case "TransactionService/AbortTransaction" ->
                own(
                        true,
                        AbortTransactionRequest.getDefaultInstance(),
                        (client, asked) -> TransactionWork.abort(client, (AbortTransactionRequest) asked));
            default -> findQueueCall(name);
        };
    }

    private Call findQueueCall(String name) {
        return switch (name) {
            case "QueueAdminService/ListQueues" ->
                question(name, ListQueuesRequest.getDefaultInstance(), ListQueuesResponse.parser());
            case "QueueAdminService/DescribeQueue" ->
                question(name, DescribeQueueRequest.getDefaultInstance(), DescribeQueueResponse.parser());
            case "QueueAdminService/AlterQueue" ->
                change(name, AlterQueueRequest.getDefaultInstance(), AlterQueueResponse.parser());
            case "QueueAdminService/DeleteQueue" ->
                change(name, DeleteQueueRequest.getDefaultInstance(), DeleteQueueResponse.parser());
            default -> findChange(name);
        };
    }

    private Call findChange(String name) {
        return switch (name) {
            case "AdminService/CreateTopic" ->
                change(name, CreateTopicRequest.getDefaultInstance(), CreateTopicResponse.parser());
            case "AdminService/AlterTopic" ->
                change(name, AlterTopicRequest.getDefaultInstance(), AlterTopicResponse.parser());
            case "AdminService/DeleteTopic" ->
                change(name, DeleteTopicRequest.getDefaultInstance(), DeleteTopicResponse.parser());
            case "AdminService/DrainBroker" ->
                change(name, DrainBrokerRequest.getDefaultInstance(), DrainBrokerResponse.parser());
            case "AdminService/DemoteBroker" ->
                change(name, DemoteBrokerRequest.getDefaultInstance(), DemoteBrokerResponse.parser());
            case "AdminService/ReassignPartition" ->
                change(name, ReassignPartitionRequest.getDefaultInstance(), ReassignPartitionResponse.parser());
            case "AdminService/CancelReassignment" ->
                change(name, CancelReassignmentRequest.getDefaultInstance(), CancelReassignmentResponse.parser());
            case "AccessService/AddRules", "AccessService/RemoveRules" ->
                change(name, ChangeRulesRequest.getDefaultInstance(), ChangeRulesResponse.parser());
            case "AccessService/DeleteUser" ->
                change(name, DeleteUserRequest.getDefaultInstance(), AccessChangeResponse.parser());
            case "GroupService/DeleteGroup" ->
                done(
                        DeleteGroupRequest.getDefaultInstance(),
                        (client, asked) -> client.admin().deleteGroup(((DeleteGroupRequest) asked).getGroup()));
            default -> findOwnChange(name);
        };
    }

    private Call findOwnChange(String name) {
        return switch (name) {
            case "ConsoleService/ProduceRecord" ->
                own(
                        true,
                        NewRecord.getDefaultInstance(),
                        (client, asked) -> ClientWork.produce(client, (NewRecord) asked));
            case "ConsoleService/EmptyTopic" ->
                own(
                        true,
                        TopicToEmpty.getDefaultInstance(),
                        (client, asked) -> large.run(() -> ClientWork.empty(client, (TopicToEmpty) asked)));
            case "ConsoleService/PlanReset" ->
                own(
                        true,
                        ResetRequest.getDefaultInstance(),
                        (client, asked) -> large.run(() -> ClientWork.planReset(client, (ResetRequest) asked)));
            case "ConsoleService/ApplyReset" ->
                own(
                        true,
                        ResetPlan.getDefaultInstance(),
                        (client, asked) -> large.run(() -> ClientWork.applyReset(client, (ResetPlan) asked)));
            case "ConsoleService/CreateUser" ->
                done(
                        UserCredential.getDefaultInstance(),
                        (client, asked) -> ClientWork.createUser(client, (UserCredential) asked));
            case "ConsoleService/SetPassword" ->
                done(
                        UserCredential.getDefaultInstance(),
                        (client, asked) -> ClientWork.setPassword(client, (UserCredential) asked));
            default ->
                throw new CommandFailure(
                        ExitCode.NOT_FOUND, "UNKNOWN_CALL", "unknown console API call " + name, "reload the page");
        };
    }

    private static Call question(String name, Message request, Parser<? extends Message> answer) {
        return new Call(
                false,
                request,
                (client, asked) ->
                        parsed(answer, new WireCalls(client.admin()).ask(PACKAGE + name, asked.toByteArray())));
    }

    private static Call change(String name, Message request, Parser<? extends Message> answer) {
        return new Call(
                true,
                request,
                (client, asked) ->
                        parsed(answer, new WireCalls(client.admin()).change(PACKAGE + name, asked.toByteArray())));
    }

    private static Supplier<Message> parsed(Parser<? extends Message> parser, CompletableFuture<byte[]> answer) {
        byte[] bytes = answer.join();
        return () -> MessageJson.parse(parser, bytes);
    }

    private static Call own(boolean changes, Message request, BiFunction<ThalwegClient, Message, Message> work) {
        return new Call(changes, request, work.andThen(answer -> () -> answer));
    }

    /** A change whose answer is empty. */
    private static Call done(Message request, BiFunction<ThalwegClient, Message, CompletableFuture<?>> work) {
        return own(true, request, work.andThen(result -> {
            result.join();
            return Nothing.getDefaultInstance();
        }));
    }
}
