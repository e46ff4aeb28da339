package io.thalweg.system.chaos.liveness;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.network.Address;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The operations of Thalweg's client. */
final class NativeOperations implements Operations {
    private final Address broker;
    private final String topic;
    private final ThalwegClient client;
    private final Set<Long> unfetched = Operations.values();
    private final Set<Long> unreceived = Operations.values();

    NativeOperations(Address broker, String topic) {
        this.broker = broker;
        this.topic = topic;
        this.client = ThalwegClient.builder()
                .bootstrap(broker.toString())
                .requestTimeout(REQUEST_TIMEOUT)
                .closeTimeout(REQUEST_TIMEOUT)
                .connectInBackground()
                .connect();
    }

    @Override
    public void createTopic() throws Exception {
        if (!topicExists()) {
            client.admin()
                    .createTopic(NewTopic.named(topic).partitions(PARTITIONS).replicas(BrokerSet.SIZE))
                    .get();
        }
    }

    private boolean topicExists() throws Exception {
        return client.admin().listTopics(false).get().stream()
                .anyMatch(each -> each.name().equals(topic));
    }

    @Override
    public void produce() throws Exception {
        // The client would hide a broker that issues no ids by asking another one.
        Liveness.requestProducerIds(broker, 20);
        try (var producer = client.producer(Serdes.string(), Serdes.longs()).build()) {
            for (var sent : records(0).map(producer::send).toList()) {
                sent.get();
            }
        }
    }

    @Override
    public void transact() {
        try (var producer = client.producer(Serdes.string(), Serdes.longs()).transactional(topic)) {
            producer.inTransaction(transaction -> records(PARTITIONS).forEach(transaction::send));
        }
    }

    private Stream<ProducerRecord<String, Long>> records(long first) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition ->
                        ProducerRecord.of(topic, "key", first + partition).toPartition(partition));
    }

    @Override
    public void consume() throws InterruptedException {
        try (var consumer = client.consumer(Serdes.string(), Serdes.longs())
                .group(topic + "-group")
                .build()) {
            consumer.subscribe(List.of(topic));
            while (!unfetched.isEmpty() || consumer.assignment().size() < PARTITIONS) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                consumer.poll(POLL).forEach(record -> unfetched.remove(record.value()));
            }
            consumer.commit(consumer.assignment().stream()
                    .collect(Collectors.toMap(partition -> partition, partition -> CommittedOffset.of(1))));
        }
    }

    @Override
    public void receive() throws Exception {
        var received = new CompletableFuture<Boolean>();
        try (var listener = client.listener(Serdes.string(), Serdes.longs())
                .group(topic + "-queue")
                .topics(topic)
                .queue()
                .start((record, out) -> {
                    unreceived.remove(record.value());
                    if (unreceived.isEmpty()) {
                        received.complete(true);
                    }
                })) {
            if (!unreceived.isEmpty()) {
                CompletableFuture.anyOf(received, listener.stopped()).get();
            }
        }
    }

    @Override
    public void deleteTopic() throws Exception {
        if (topicExists()) {
            client.admin().deleteTopic(topic).get();
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
