package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.producer.ActiveProducer;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.transaction.OpenTransaction;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicNames;
import io.thalweg.metadata.model.access.Operation;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import thalweg.shaded.kafka.common.message.DescribeProducersRequestData;
import thalweg.shaded.kafka.common.message.DescribeProducersResponseData;
import thalweg.shaded.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import thalweg.shaded.kafka.common.message.DescribeProducersResponseData.ProducerState;
import thalweg.shaded.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Handles DescribeProducers: the idempotent producers of both protocols that partitions remember. The partitions of a
 * request are read one after the other, so that one request cannot fill the mailboxes of their loops.
 */
final class DescribeProducersApi implements ApiTable.Handler<DescribeProducersRequestData> {
    private static final int MAX_PRODUCERS_PER_REQUEST = 500_000;
    private static final int NO_EPOCH = -1;
    private static final long NO_OFFSET = -1;

    private final KafkaParts parts;
    private final LedPartitions led;

    DescribeProducersApi(KafkaParts parts) {
        this.parts = parts;
        this.led = new LedPartitions(parts);
    }

    @Override
    public CompletableFuture<DescribeProducersResponseData> answer(
            DescribeProducersRequestData request, KafkaCall call) {
        var response = new DescribeProducersResponseData();
        AtomicLong listed = new AtomicLong();
        CompletableFuture<Void> done = CompletableFuture.allOf();
        for (Map.Entry<String, Set<Integer>> asked : distinct(request).entrySet()) {
            var topic = new TopicResponse().setName(asked.getKey());
            response.topics().add(topic);
            for (int index : asked.getValue()) {
                var result = new PartitionResponse().setPartitionIndex(index);
                topic.partitions().add(result);
                try {
                    PartitionId partition = find(call.caller(), topic.name(), index);
                    done = done.thenCompose(previous -> parts.partitions().producers(partition))
                            .thenAcceptAsync(producers -> fill(result, partition, producers, listed), parts.handlers());
                } catch (LedPartitions.Refused e) {
                    result.setErrorCode(e.error().code());
                }
            }
        }
        return done.thenApply(all -> response);
    }

    /** A response can be much larger than its request, so a partition that is named twice is described once. */
    private static Map<String, Set<Integer>> distinct(DescribeProducersRequestData request) {
        Map<String, Set<Integer>> partitions = new LinkedHashMap<>();
        request.topics()
                .forEach(topic -> partitions
                        .computeIfAbsent(topic.name(), name -> new LinkedHashSet<>())
                        .addAll(topic.partitionIndexes()));
        return partitions;
    }

    private PartitionId find(Caller caller, String name, int index) throws LedPartitions.Refused {
        if (TopicNames.problem(name, TopicNames.isReserved(name)) != null) {
            throw new LedPartitions.Refused(Errors.INVALID_TOPIC_EXCEPTION);
        }
        Topic topic = led.topic(caller, Operation.READ, name);
        // Followers respond too: kafka-transactions find-hanging asks a broker about all its replicas.
        return LedPartitions.partition(topic, index);
    }

    private void fill(
            PartitionResponse result,
            PartitionId partition,
            Outcome<List<ActiveProducer>> producers,
            AtomicLong listed) {
        Map<Long, Long> firstOpenOffsets = new HashMap<>();
        for (OpenTransaction open : parts.partitions().openTransactions(partition)) {
            firstOpenOffsets.merge(open.producerId(), open.firstOffset(), Math::min);
        }
        try {
            List<ActiveProducer> found = led.found(producers, partition);
            if (found.size() > ActiveProducer.MAX_LISTED
                    || listed.addAndGet(found.size()) > MAX_PRODUCERS_PER_REQUEST) {
                result.setErrorCode(Errors.POLICY_VIOLATION.code())
                        .setErrorMessage("Too many producers to list: the limits are " + ActiveProducer.MAX_LISTED
                                + " per partition and " + MAX_PRODUCERS_PER_REQUEST
                                + " per request. Describe fewer partitions, or use 'thalweg transaction list'.");
                return;
            }
            result.setActiveProducers(found.stream()
                    .filter(producer -> !producer.isCopier())
                    .map(producer -> state(producer)
                            .setCurrentTxnStartOffset(firstOpenOffsets.getOrDefault(producer.id(), NO_OFFSET)))
                    .toList());
        } catch (LedPartitions.Refused e) {
            result.setErrorCode(e.error().code());
        }
    }

    /** Kafka's sequences have 31 bits and wrap around. */
    private static ProducerState state(ActiveProducer producer) {
        return new ProducerState()
                .setProducerId(producer.id())
                .setProducerEpoch(producer.last().producerEpoch())
                .setLastSequence((int) (producer.last().lastSequence() & Integer.MAX_VALUE))
                .setLastTimestamp(producer.last().appendTimeMillis())
                .setCoordinatorEpoch(NO_EPOCH);
    }
}
