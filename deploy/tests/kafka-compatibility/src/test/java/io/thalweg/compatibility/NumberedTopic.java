package io.thalweg.compatibility;

import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.compatibility.rig.Cluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The input of a stream processor: a topic whose values name the partition and offset that they must get. */
final class NumberedTopic {
    private static final int RECORDS_PER_WRITE = 10;
    private static final int WRITES_AROUND_KILL = 20;

    private final Cluster cluster;
    private final String name;
    private final List<Integer> ends = new ArrayList<>();

    NumberedTopic(Cluster cluster, String name, int partitions) {
        this.cluster = cluster;
        this.name = name;
        cluster.createTopic(name, partitions);
        IntStream.range(0, partitions).forEach(partition -> ends.add(0));
    }

    String name() {
        return name;
    }

    void addPartition() {
        ends.add(0);
        cluster.admin()
                .alterTopic(TopicAlteration.of(name).partitions(ends.size()))
                .join();
    }

    /** Appends ten records to the partition. */
    void write(int partition) {
        int first = ends.get(partition);
        cluster.write(IntStream.range(first, first + RECORDS_PER_WRITE)
                .mapToObj(offset -> ProducerRecord.<String, String>of(name, value(partition, offset))
                        .toPartition(partition))
                .toList());
        ends.set(partition, first + RECORDS_PER_WRITE);
    }

    void writeToAll() {
        IntStream.range(0, ends.size()).forEach(this::write);
    }

    /** Writes to all partitions before, while and after the leader of the first is killed. The broker stays down. */
    void writeWhileLeaderIsKilled() {
        writeToAll();
        CompletableFuture<Void> kill = CompletableFuture.runAsync(() -> cluster.killLeader(name));
        IntStream.range(0, WRITES_AROUND_KILL).forEach(index -> write(index % ends.size()));
        kill.join();
        writeToAll();
    }

    /** Returns the number of records written to the partition. */
    long end(int partition) {
        return ends.get(partition);
    }

    /** Returns all values written, each as {@code PARTITION@OFFSET}. */
    List<String> values() {
        return IntStream.range(0, ends.size())
                .boxed()
                .flatMap(partition ->
                        IntStream.range(0, ends.get(partition)).mapToObj(offset -> value(partition, offset)))
                .toList();
    }

    private static String value(int partition, int offset) {
        return partition + "@" + offset;
    }
}
