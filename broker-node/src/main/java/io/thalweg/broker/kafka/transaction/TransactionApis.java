package io.thalweg.broker.kafka.transaction;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.security.audit.AuditLog;
import thalweg.shaded.kafka.common.message.AddOffsetsToTxnRequestData;
import thalweg.shaded.kafka.common.message.AddPartitionsToTxnRequestData;
import thalweg.shaded.kafka.common.message.DescribeTransactionsRequestData;
import thalweg.shaded.kafka.common.message.EndTxnRequestData;
import thalweg.shaded.kafka.common.message.InitProducerIdRequestData;
import thalweg.shaded.kafka.common.message.ListTransactionsRequestData;
import thalweg.shaded.kafka.common.message.TxnOffsetCommitRequestData;
import thalweg.shaded.kafka.common.message.WriteTxnMarkersRequestData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;

/** The APIs of this package. AddPartitionsToTxn 4 is only for Kafka's brokers, and InitProducerId 6 is not stable. */
public final class TransactionApis {
    private TransactionApis() {}

    public static void addTo(ApiTable table, KafkaParts parts, AuditLog audit) {
        var calls = new TransactionCalls(parts.groups().transactions(), parts.listener());
        var producers = new ProducerRequests(parts.data().producerIds(), calls);
        var participants = new AddParticipants(parts.view(), calls);
        var offsets = new TxnOffsetCommit(parts, calls);
        var descriptions = new DescribeTransactions(parts.view(), calls);
        table.add(ApiKeys.INIT_PRODUCER_ID, 0, 5, InitProducerIdRequestData.class, producers::init);
        table.add(ApiKeys.END_TXN, 0, 5, EndTxnRequestData.class, producers::end);
        table.add(ApiKeys.ADD_PARTITIONS_TO_TXN, 0, 3, AddPartitionsToTxnRequestData.class, participants::partitions);
        table.add(ApiKeys.ADD_OFFSETS_TO_TXN, 0, 4, AddOffsetsToTxnRequestData.class, participants::offsets);
        table.add(ApiKeys.TXN_OFFSET_COMMIT, 0, 5, TxnOffsetCommitRequestData.class, offsets);
        table.add(ApiKeys.DESCRIBE_TRANSACTIONS, 0, 0, DescribeTransactionsRequestData.class, descriptions);
        table.add(ApiKeys.LIST_TRANSACTIONS, 0, 2, ListTransactionsRequestData.class, new ListTransactions(parts));
        table.add(ApiKeys.WRITE_TXN_MARKERS, 1, 2, WriteTxnMarkersRequestData.class, new WriteTxnMarkers(parts, audit));
    }
}
