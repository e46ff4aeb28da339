package io.thalweg.broker.kafka.admin;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.NewTopics;
import io.thalweg.broker.kafka.share.ShareAudit;
import io.thalweg.broker.kafka.share.ShareGroupDirectory;
import io.thalweg.broker.runtime.share.ShareGroups;
import java.time.Duration;
import thalweg.shaded.kafka.common.message.AlterConfigsRequestData;
import thalweg.shaded.kafka.common.message.AlterPartitionReassignmentsRequestData;
import thalweg.shaded.kafka.common.message.CreatePartitionsRequestData;
import thalweg.shaded.kafka.common.message.CreateTopicsRequestData;
import thalweg.shaded.kafka.common.message.DeleteRecordsRequestData;
import thalweg.shaded.kafka.common.message.DeleteTopicsRequestData;
import thalweg.shaded.kafka.common.message.DescribeClusterRequestData;
import thalweg.shaded.kafka.common.message.DescribeConfigsRequestData;
import thalweg.shaded.kafka.common.message.DescribeLogDirsRequestData;
import thalweg.shaded.kafka.common.message.DescribeQuorumRequestData;
import thalweg.shaded.kafka.common.message.ElectLeadersRequestData;
import thalweg.shaded.kafka.common.message.IncrementalAlterConfigsRequestData;
import thalweg.shaded.kafka.common.message.ListConfigResourcesRequestData;
import thalweg.shaded.kafka.common.message.ListPartitionReassignmentsRequestData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;

/** The APIs of this package. */
public final class AdminApis {

    private AdminApis() {}

    public static void addTo(
            ApiTable table,
            KafkaParts parts,
            NewTopics newTopics,
            ShareGroups shareGroups,
            ShareAudit audit,
            LoggerConfigs loggers,
            Duration sessionTimeout) {
        table.add(ApiKeys.CREATE_TOPICS, 2, 7, CreateTopicsRequestData.class, new CreateTopicsApi(parts, newTopics));
        table.add(ApiKeys.DELETE_TOPICS, 1, 6, DeleteTopicsRequestData.class, new DeleteTopicsApi(parts));
        table.add(ApiKeys.CREATE_PARTITIONS, 0, 3, CreatePartitionsRequestData.class, new CreatePartitionsApi(parts));
        table.add(ApiKeys.DELETE_RECORDS, 0, 2, DeleteRecordsRequestData.class, new DeleteRecordsApi(parts));

        GroupConfigs groups = new GroupConfigs(parts, shareGroups, audit, sessionTimeout);
        AlterConfigsApi configs = new AlterConfigsApi(parts, groups, loggers);
        table.add(
                ApiKeys.DESCRIBE_CONFIGS,
                1,
                4,
                DescribeConfigsRequestData.class,
                new DescribeConfigsApi(parts, newTopics, groups, loggers));
        table.add(
                ApiKeys.LIST_CONFIG_RESOURCES,
                0,
                1,
                ListConfigResourcesRequestData.class,
                new ListConfigResourcesApi(parts.view(), new ShareGroupDirectory(parts, shareGroups, audit)));
        table.add(ApiKeys.ALTER_CONFIGS, 0, 2, AlterConfigsRequestData.class, configs::replace);
        table.add(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 0, 1, IncrementalAlterConfigsRequestData.class, configs::edit);

        BrokersApi brokers = new BrokersApi(parts);
        table.add(ApiKeys.DESCRIBE_CLUSTER, 0, 2, DescribeClusterRequestData.class, brokers::cluster);
        table.add(ApiKeys.DESCRIBE_LOG_DIRS, 1, 5, DescribeLogDirsRequestData.class, brokers::logDirs);

        table.add(ApiKeys.DESCRIBE_QUORUM, 0, 2, DescribeQuorumRequestData.class, new DescribeQuorumApi(parts));
        ReassignmentsApi moves = new ReassignmentsApi(parts);
        table.add(
                ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                0,
                1,
                AlterPartitionReassignmentsRequestData.class,
                moves::alter);
        table.add(ApiKeys.LIST_PARTITION_REASSIGNMENTS, 0, 0, ListPartitionReassignmentsRequestData.class, moves::list);
        table.add(ApiKeys.ELECT_LEADERS, 0, 2, ElectLeadersRequestData.class, new ElectLeadersApi(parts));
    }
}
