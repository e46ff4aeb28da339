package io.thalweg.cli.transaction;

import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.transaction.TransactionDescription;
import io.thalweg.client.api.admin.transaction.TransactionSummary;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The text and JSON forms of transactions. */
final class TransactionView {
    private TransactionView() {}

    static Map<String, @Nullable Object> json(TransactionSummary transaction) {
        return Json.object(
                "transactionalId", transaction.transactionalId(),
                "state", Words.of(transaction.state()),
                "producerId", transaction.producerId(),
                "producerEpoch", transaction.producerEpoch(),
                "number", transaction.number(),
                "timeoutMillis", transaction.timeout().toMillis(),
                "startTime", transaction.startTime(),
                "user", transaction.user(),
                "group", transaction.group(),
                "partitionCount", transaction.partitionCount());
    }

    static String table(List<TransactionSummary> transactions, Instant now) {
        Table table = Table.of("TRANSACTIONAL ID", "STATE", "AGE", "TIMEOUT", "PARTITIONS", "PRODUCER", "USER");
        transactions.forEach(transaction -> table.row(
                transaction.transactionalId(),
                Words.of(transaction.state()),
                age(transaction.startTime(), now),
                Amount.duration(transaction.timeout()),
                transaction.partitionCount(),
                transaction.producerId(),
                transaction.user()));
        return table.text();
    }

    /** @param heldBack the last stable offset of each partition in which this transaction is the oldest */
    static Object json(TransactionDescription transaction, Map<TopicPartition, Long> heldBack) {
        Map<String, @Nullable Object> json = json(transaction.summary());
        json.put("coordinator", transaction.coordinator());
        json.put(
                "partitions",
                transaction.partitions().stream()
                        .map(partition -> Json.object(
                                "topic", partition.topic(),
                                "partition", partition.partition(),
                                "blocksFrom", heldBack.get(partition)))
                        .toList());
        return json;
    }

    static String text(TransactionDescription transaction, Map<TopicPartition, Long> heldBack, Instant now) {
        TransactionSummary summary = transaction.summary();
        String text = table(List.of(summary), now) + "number " + summary.number() + ", producer epoch "
                + summary.producerEpoch() + ", coordinator broker " + transaction.coordinator() + "\n";
        if (transaction.partitions().isEmpty()) {
            return text;
        }
        Table partitions = Table.of("TOPIC", "PARTITION", "BLOCKS CONSUMERS FROM");
        transaction
                .partitions()
                .forEach(
                        partition -> partitions.row(partition.topic(), partition.partition(), heldBack.get(partition)));
        return text + partitions.text();
    }

    private static @Nullable Amount age(@Nullable Instant start, Instant now) {
        return start == null
                ? null
                : Amount.duration(start.isAfter(now) ? Duration.ZERO : Duration.between(start, now));
    }
}
