package io.thalweg.broker.app.kafka.security;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;

/**
 * For each API a request that reads or harms one thing, or all.
 *
 * @param name of a topic, a group, a transactional id and a user
 * @param id of the topic
 */
record RequestsAbout(String name, Uuid id, short version) {

    private static final byte TOPIC = 2;

    ApiMessage of(ApiKeys api) {
        return switch (api) {
            case PRODUCE -> produce();
            case FETCH -> fetch();
            case LIST_OFFSETS ->
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                                .setName(name)
                                .setPartitions(
                                        List.of(new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(-1)))));
            case METADATA ->
                new MetadataRequestData()
                        .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(name)));
            case OFFSET_FOR_LEADER_EPOCH -> epochEnd();
            case DESCRIBE_PRODUCERS -> producers();
            case INIT_PRODUCER_ID -> new InitProducerIdRequestData().setTransactionalId(null);
            default -> ofTransactions(api);
        };
    }

    private ApiMessage ofTransactions(ApiKeys api) {
        var requests = new TransactionRequests(name, 0, (short) 0);
        return switch (api) {
            case ADD_PARTITIONS_TO_TXN -> requests.addPartition();
            case ADD_OFFSETS_TO_TXN -> requests.addOffsets();
            case END_TXN -> requests.end(false);
            case TXN_OFFSET_COMMIT -> requests.commitOffset(0);
            case DESCRIBE_TRANSACTIONS -> new DescribeTransactionsRequestData().setTransactionalIds(List.of(name));
            case LIST_TRANSACTIONS -> new ListTransactionsRequestData();
            case WRITE_TXN_MARKERS -> requests.marker(false);
            default -> ofGroups(api);
        };
    }

    private ApiMessage ofGroups(ApiKeys api) {
        return switch (api) {
            case FIND_COORDINATOR ->
                version < 4
                        ? new FindCoordinatorRequestData().setKey(name)
                        : new FindCoordinatorRequestData().setCoordinatorKeys(List.of(name));
            case JOIN_GROUP -> new JoinGroupRequestData().setGroupId(name);
            case SYNC_GROUP -> new SyncGroupRequestData().setGroupId(name);
            case HEARTBEAT -> new HeartbeatRequestData().setGroupId(name);
            case LEAVE_GROUP ->
                version < 3
                        ? new LeaveGroupRequestData().setGroupId(name)
                        : new LeaveGroupRequestData()
                                .setGroupId(name)
                                .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity()));
            case CONSUMER_GROUP_HEARTBEAT -> join(name);
            case CONSUMER_GROUP_DESCRIBE -> new ConsumerGroupDescribeRequestData().setGroupIds(List.of(name));
            case DESCRIBE_GROUPS -> new DescribeGroupsRequestData().setGroups(List.of(name));
            case LIST_GROUPS -> new ListGroupsRequestData();
            case DELETE_GROUPS -> new DeleteGroupsRequestData().setGroupsNames(List.of(name));
            case OFFSET_COMMIT -> commit(name);
            case OFFSET_FETCH -> offsets(name);
            case OFFSET_DELETE -> deleteOffset(name);
            default -> ofShareGroups(api);
        };
    }

    private ApiMessage ofShareGroups(ApiKeys api) {
        var requests = new ShareRequests(name + "-queue", name, id);
        return switch (api) {
            case SHARE_GROUP_HEARTBEAT -> requests.join();
            case SHARE_GROUP_DESCRIBE -> requests.describe();
            case SHARE_FETCH -> requests.fetch();
            case SHARE_ACKNOWLEDGE -> requests.accept();
            case DESCRIBE_SHARE_GROUP_OFFSETS -> requests.offsets();
            case ALTER_SHARE_GROUP_OFFSETS -> requests.reset();
            case DELETE_SHARE_GROUP_OFFSETS -> requests.deleteOffsets();
            case LIST_CONFIG_RESOURCES -> new ListConfigResourcesRequestData();
            default -> ofTopics(api);
        };
    }

    private ApiMessage ofTopics(ApiKeys api) {
        return switch (api) {
            case CREATE_TOPICS -> createTopic();
            case DELETE_TOPICS ->
                version < 6
                        ? new DeleteTopicsRequestData().setTopicNames(List.of(name))
                        : new DeleteTopicsRequestData()
                                .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setName(name)));
            case CREATE_PARTITIONS -> createPartitions();
            case DELETE_RECORDS ->
                new DeleteRecordsRequestData()
                        .setTopics(List.of(new DeleteRecordsRequestData.DeleteRecordsTopic()
                                .setName(name)
                                .setPartitions(
                                        List.of(new DeleteRecordsRequestData.DeleteRecordsPartition().setOffset(-1)))));
            case DESCRIBE_CONFIGS ->
                new DescribeConfigsRequestData()
                        .setResources(List.of(new DescribeConfigsRequestData.DescribeConfigsResource()
                                .setResourceType(TOPIC)
                                .setResourceName(name)));
            case ALTER_CONFIGS -> replaceSettings();
            case INCREMENTAL_ALTER_CONFIGS -> editSettings();
            case DESCRIBE_CLUSTER -> new DescribeClusterRequestData();
            case DESCRIBE_QUORUM -> new DescribeQuorumRequestData();
            case DESCRIBE_LOG_DIRS -> new DescribeLogDirsRequestData().setTopics(null);
            case LIST_PARTITION_REASSIGNMENTS -> new ListPartitionReassignmentsRequestData();
            case ALTER_PARTITION_REASSIGNMENTS ->
                new AlterPartitionReassignmentsRequestData()
                        .setTopics(List.of(new AlterPartitionReassignmentsRequestData.ReassignableTopic()
                                .setName(name)
                                .setPartitions(
                                        List.of(new AlterPartitionReassignmentsRequestData.ReassignablePartition()
                                                .setReplicas(List.of(1))))));
            case ELECT_LEADERS -> elect();
            default -> ofAccess(api);
        };
    }

    private ApiMessage ofAccess(ApiKeys api) {
        return switch (api) {
            case DESCRIBE_ACLS ->
                new DescribeAclsRequest.Builder(AclBindingFilter.ANY)
                        .build(version)
                        .data();
            case CREATE_ACLS ->
                new CreateAclsRequestData()
                        .setCreations(List.of(new CreateAclsRequestData.AclCreation()
                                .setResourceType(TOPIC)
                                .setResourceName(name)
                                .setPrincipal("User:*")
                                .setHost("*")
                                .setOperation((byte) 2)
                                .setPermissionType((byte) 3)));
            case DELETE_ACLS ->
                new DeleteAclsRequestData()
                        .setFilters(List.of(DeleteAclsRequest.deleteAclsFilter(AclBindingFilter.ANY)));
            case DESCRIBE_USER_SCRAM_CREDENTIALS -> new DescribeUserScramCredentialsRequestData().setUsers(null);
            case ALTER_USER_SCRAM_CREDENTIALS ->
                new AlterUserScramCredentialsRequestData()
                        .setUpsertions(List.of(new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                                .setName(name)
                                .setMechanism((byte) 1)
                                .setIterations(4_096)
                                .setSalt(new byte[32])
                                .setSaltedPassword(new byte[32])));
            case DESCRIBE_CLIENT_QUOTAS -> new DescribeClientQuotasRequestData();
            case ALTER_CLIENT_QUOTAS ->
                new AlterClientQuotasRequestData()
                        .setEntries(List.of(new AlterClientQuotasRequestData.EntryData()
                                .setEntity(List.of(new AlterClientQuotasRequestData.EntityData()
                                        .setEntityType("user")
                                        .setEntityName(name)))
                                .setOps(List.of(new AlterClientQuotasRequestData.OpData()
                                        .setKey("producer_byte_rate")
                                        .setValue(1)))));
            default -> throw new AssertionError("Add a request of " + api + " here, and its row to ApiWalk.");
        };
    }

    private ApiMessage produce() {
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        var records = MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord("planted".getBytes(StandardCharsets.UTF_8)));
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(name)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return request;
    }

    private ApiMessage fetch() {
        return new FetchRequestData()
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(name)
                        .setTopicId(id)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(1 << 20)))));
    }

    private ApiMessage producers() {
        var request = new DescribeProducersRequestData();
        request.topics()
                .add(new DescribeProducersRequestData.TopicRequest()
                        .setName(name)
                        .setPartitionIndexes(List.of(0)));
        return request;
    }

    private ApiMessage epochEnd() {
        var request = new OffsetForLeaderEpochRequestData();
        request.topics()
                .add(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                        .setTopic(name)
                        .setPartitions(List.of(new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition())));
        return request;
    }

    ApiMessage join(String group) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("m")
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of(name))
                .setTopicPartitions(List.of());
    }

    ApiMessage commit(String group) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(name)
                        .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()))));
    }

    /** All of the group. */
    ApiMessage offsets(String group) {
        if (version >= 8) {
            return new OffsetFetchRequestData()
                    .setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                            .setGroupId(group)
                            .setTopics(null)));
        }
        var named = new OffsetFetchRequestData.OffsetFetchRequestTopic()
                .setName(name)
                .setPartitionIndexes(List.of(0));
        return new OffsetFetchRequestData().setGroupId(group).setTopics(version < 2 ? List.of(named) : null);
    }

    ApiMessage deleteOffset(String group) {
        var request = new OffsetDeleteRequestData().setGroupId(group);
        request.topics()
                .add(new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                        .setName(name)
                        .setPartitions(List.of(new OffsetDeleteRequestData.OffsetDeleteRequestPartition())));
        return request;
    }

    private ApiMessage createTopic() {
        var request = new CreateTopicsRequestData();
        request.topics()
                .add(new CreateTopicsRequestData.CreatableTopic()
                        .setName(name)
                        .setNumPartitions(1)
                        .setReplicationFactor((short) 1));
        return request;
    }

    private ApiMessage createPartitions() {
        var request = new CreatePartitionsRequestData();
        request.topics()
                .add(new CreatePartitionsRequestData.CreatePartitionsTopic()
                        .setName(name)
                        .setCount(2)
                        .setAssignments(null));
        return request;
    }

    private ApiMessage replaceSettings() {
        var request = new AlterConfigsRequestData();
        request.resources()
                .add(new AlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(TOPIC)
                        .setResourceName(name));
        return request;
    }

    private ApiMessage editSettings() {
        var request = new IncrementalAlterConfigsRequestData();
        request.resources()
                .add(new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(TOPIC)
                        .setResourceName(name));
        return request;
    }

    private ApiMessage elect() {
        var request = new ElectLeadersRequestData();
        request.topicPartitions()
                .add(new ElectLeadersRequestData.TopicPartitions()
                        .setTopic(name)
                        .setPartitions(List.of(0)));
        return request;
    }
}
