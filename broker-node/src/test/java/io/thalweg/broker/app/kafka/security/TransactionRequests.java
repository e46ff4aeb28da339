package io.thalweg.broker.app.kafka.security;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The requests of one transactional producer about partition 0 of a topic.
 *
 * @param name of the transactional id, the topic and the group
 */
record TransactionRequests(String name, long producerId, short epoch) {
    AddPartitionsToTxnRequestData addPartition() {
        var request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(name)
                .setV3AndBelowProducerId(producerId)
                .setV3AndBelowProducerEpoch(epoch);
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                        .setName(name)
                        .setPartitions(List.of(0)));
        return request;
    }

    ProduceRequestData produce(int sequence, String value) {
        var request = new ProduceRequestData()
                .setTransactionalId(name)
                .setAcks((short) -1)
                .setTimeoutMs(30_000);
        var records = MemoryRecords.withTransactionalRecords(
                Compression.NONE,
                producerId,
                epoch,
                sequence,
                new SimpleRecord(value.getBytes(StandardCharsets.UTF_8)));
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(name)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return request;
    }

    AddOffsetsToTxnRequestData addOffsets() {
        return new AddOffsetsToTxnRequestData()
                .setTransactionalId(name)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setGroupId(name);
    }

    TxnOffsetCommitRequestData commitOffset(long offset) {
        var partition = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition().setCommittedOffset(offset);
        return new TxnOffsetCommitRequestData()
                .setTransactionalId(name)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setGroupId(name)
                .setTopics(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                        .setName(name)
                        .setPartitions(List.of(partition))));
    }

    EndTxnRequestData end(boolean commit) {
        return new EndTxnRequestData()
                .setTransactionalId(name)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setCommitted(commit);
    }

    WriteTxnMarkersRequestData marker(boolean commit) {
        var topic = new WriteTxnMarkersRequestData.WritableTxnMarkerTopic()
                .setName(name)
                .setPartitionIndexes(List.of(0));
        return new WriteTxnMarkersRequestData()
                .setMarkers(List.of(new WriteTxnMarkersRequestData.WritableTxnMarker()
                        .setProducerId(producerId)
                        .setProducerEpoch(epoch)
                        .setTransactionResult(commit)
                        .setTopics(List.of(topic))));
    }
}
