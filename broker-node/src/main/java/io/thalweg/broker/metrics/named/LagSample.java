package io.thalweg.broker.metrics.named;

import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;

/** The lag of this broker's groups at one moment, in bounded memory. Filled by one thread, then only read. */
public final class LagSample {

    private final LargestSeries members;
    private final LargestSeries stalled;
    private final LargestSeries failing;
    private final LargestSeries held;
    private final LargestSeries topics;
    private final LargestSeries partitions;
    private final LargestSeries expired;
    private long unknownPartitions;

    public LagSample(SeriesLimit limit) {
        members = new LargestSeries(limit.most(), "group");
        stalled = new LargestSeries(limit.most(), "group");
        failing = new LargestSeries(limit.most(), "group");
        held = new LargestSeries(limit.most(), "group");
        topics = new LargestSeries(limit.most(), "group", "topic");
        expired = new LargestSeries(limit.most(), "group", "topic");
        partitions = new LargestSeries(limit.most(), "group", "topic", "partition");
    }

    public void addGroup(String group, int memberCount, int stalledCount) {
        members.add(memberCount, group);
        stalled.add(stalledCount, group);
    }

    public void addFailing(String group, int records) {
        failing.add(records, group);
    }

    public void addStalledHolds(String group, int count) {
        held.add(count, group);
    }

    public void addTopic(String group, String topic, long lag) {
        topics.add(lag, group, topic);
    }

    public void addExpired(String group, String topic, long records) {
        expired.add(records, group, topic);
    }

    /** @param lag negative if unknown */
    public void addPartition(String group, String topic, int partition, long lag) {
        if (lag < 0) {
            unknownPartitions++;
        } else {
            partitions.add(lag, group, topic, Integer.toString(partition));
        }
    }

    MetricSnapshots gauges(boolean named) {
        return MetricSnapshots.of(
                members.gauge("thalweg_group_members", "Members of a group", named),
                stalled.gauge(
                        "thalweg_group_stalled_members",
                        "Members of a group that are alive but make no progress",
                        named),
                failing.gauge(
                        "thalweg_group_failing_records",
                        "Records that a group's listeners are retrying after 20 attempts, up to 20 per member",
                        named),
                held.gauge(
                        "thalweg_group_stalled_holds",
                        "Added partitions that wait for a partition in which the group makes no progress",
                        named),
                topics.gauge(
                        "thalweg_group_lag_records", "Records of a topic that a group has not consumed yet", named),
                expired.gauge(
                        "thalweg_group_expired_records",
                        "Records after a group's offsets that retention has deleted",
                        named),
                partitions.gauge(
                        "thalweg_group_partition_lag_records",
                        "Records of a partition that a group has not consumed yet",
                        named),
                GaugeSnapshot.builder()
                        .name("thalweg_group_lag_unknown_partitions")
                        .help("Group partitions omitted from the lag because no leader responded")
                        .dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                                .value((double) unknownPartitions)
                                .build())
                        .build());
    }
}
