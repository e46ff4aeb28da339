package io.thalweg.broker.kafka.share;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.fetch.SessionMemory;
import thalweg.shaded.kafka.common.message.AlterShareGroupOffsetsRequestData;
import thalweg.shaded.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import thalweg.shaded.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import thalweg.shaded.kafka.common.message.ShareAcknowledgeRequestData;
import thalweg.shaded.kafka.common.message.ShareFetchRequestData;
import thalweg.shaded.kafka.common.message.ShareGroupDescribeRequestData;
import thalweg.shaded.kafka.common.message.ShareGroupHeartbeatRequestData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;

/** The APIs of this package. The keys 83 to 87 are only for Kafka's brokers. */
public final class ShareApis {

    /** About 7,000 sessions of one partition each, or 70,000 partitions. */
    public static final long MAX_SESSION_BYTES = 8L << 20;

    private ShareApis() {}

    public static void addTo(
            ApiTable table, KafkaParts parts, ShareParts shares, SessionMemory memory, ShareAudit audit) {
        var sessions = new SessionRequests(parts, shares.access(), memory);
        var offsets = new ChangeShareOffsets(parts, shares.groups(), audit);
        table.add(
                ApiKeys.SHARE_GROUP_HEARTBEAT,
                1,
                1,
                ShareGroupHeartbeatRequestData.class,
                new ShareGroupHeartbeat(shares.groups()));
        table.add(
                ApiKeys.SHARE_GROUP_DESCRIBE,
                1,
                1,
                ShareGroupDescribeRequestData.class,
                new ShareGroupDescribe(parts, shares.groups()));
        table.add(ApiKeys.SHARE_FETCH, 1, 2, ShareFetchRequestData.class, sessions::fetch);
        table.add(ApiKeys.SHARE_ACKNOWLEDGE, 1, 2, ShareAcknowledgeRequestData.class, sessions::acknowledge);
        table.add(
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                0,
                1,
                DescribeShareGroupOffsetsRequestData.class,
                new DescribeShareOffsets(parts, shares));
        table.add(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, 0, AlterShareGroupOffsetsRequestData.class, offsets::alter);
        table.add(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, 0, 0, DeleteShareGroupOffsetsRequestData.class, offsets::delete);
    }
}
