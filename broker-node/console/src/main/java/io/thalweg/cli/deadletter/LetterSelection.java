package io.thalweg.cli.deadletter;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.DeadLetter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The pending dead letters that are to be redelivered or discarded.
 *
 * @param ids empty for all
 * @param source the topic in which the records failed; null for any
 * @param ends by partition, the offset before which the letters lie, so that a confirmed plan covers no newer letters
 */
public record LetterSelection(
        Set<LetterId> ids, LetterFilter filter, @Nullable String source, List<Long> ends) {
    boolean includes(TopicPartition partition) {
        return ids.isEmpty() || ids.stream().anyMatch(id -> id.partition() == partition.partition());
    }

    Optional<DeadLetter> select(ConsumerRecord<byte[], byte[]> record) {
        boolean named = ids.isEmpty() || ids.contains(LetterId.of(record));
        if (!named || record.partition() >= ends.size() || record.offset() >= ends.get(record.partition())) {
            return Optional.empty();
        }
        return DeadLetter.read(record)
                .filter(filter::accepts)
                .filter(letter ->
                        source == null || source.equals(letter.source().topic()));
    }
}
