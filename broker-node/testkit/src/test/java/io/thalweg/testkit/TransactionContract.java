package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.TransactionalProducer;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The transactions of the fakes behave like those of the real client on a real broker. */
@Timeout(120)
abstract class TransactionContract {
    private static final AtomicInteger NAMES = new AtomicInteger();

    final String input = "input-" + NAMES.incrementAndGet();
    final String output = input + ".output";

    abstract void create(String name);

    abstract Producer<String, String> producer();

    abstract TransactionalProducer<String, String> transactional(String id, Duration timeout);

    abstract Consumer<String, String> consumer(UnaryOperator<ConsumerBuilder<String, String>> settings);

    /** Lets time pass for a transaction. The test polls afterwards, so a real clock needs no help. */
    abstract void advance(Duration time);

    void createTopics() {
        create(input);
        create(output);
    }

    private TransactionalProducer<String, String> writer() {
        return transactional(input, Duration.ofMinutes(2));
    }

    Consumer<String, String> reader(String topic, Isolation isolation) {
        var consumer = consumer(settings -> settings.isolation(isolation));
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        return consumer;
    }

    static List<String> read(Consumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .forever()
                .until(() -> {
                    consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(String.valueOf(record.value())));
                    return values.size() >= count;
                });
        return values;
    }

    @Test
    void shouldHideAbortedRecordsUnlessTheConsumerAsksForThem() {
        createTopics();
        var writer = writer();
        assertThatThrownBy(() -> writer.inTransaction(tx -> {
                    tx.send(input, "k", "aborted").join();
                    tx.send(output, "k", "aborted").join();
                    tx.send(ProducerRecord.of(output, "k", "rejected").toPartition(9));
                }))
                .isInstanceOfSatisfying(
                        ThalwegException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(ErrorReason.PARTITION_OUT_OF_RANGE));
        writer.inTransaction(tx -> {
            tx.send(input, "k", "a");
            tx.using(Serdes.string(), Serdes.bytes()).send(output, "k", new byte[] {'b'});
        });

        var committed = reader(output, Isolation.READ_COMMITTED);

        assertThat(read(committed, 1)).containsExactly("b");
        assertThat(committed.lag()).isZero();
        assertThat(reader(output, Isolation.READ_COMMITTED).lag()).isOne();
        assertThat(read(reader(input, Isolation.READ_COMMITTED), 1)).containsExactly("a");
        assertThat(read(reader(output, Isolation.READ_UNCOMMITTED), 2)).containsExactly("aborted", "b");
    }

    @Test
    void shouldNotBeginOnAnInterruptedThread() {
        createTopics();
        var writer = writer();

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> writer.inTransaction(tx -> tx.send(output, "k", "not sent")))
                    .isInstanceOfSatisfying(ThalwegException.class, failure -> {
                        assertThat(failure.reason()).isEqualTo(ErrorReason.INTERRUPTED);
                        assertThat(failure.outcomeUnknown()).isFalse();
                    });
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        writer.inTransaction(tx -> tx.send(output, "k", "next"));
        assertThat(read(reader(output, Isolation.READ_UNCOMMITTED), 1)).containsExactly("next");
    }

    @Test
    void shouldHoldReadersAtAnOpenTransaction() {
        createTopics();
        var partition = new TopicPartition(output, 0);
        var committed = reader(output, Isolation.READ_COMMITTED);
        var uncommitted = reader(output, Isolation.READ_UNCOMMITTED);
        producer().sendAndWait(ProducerRecord.of(output, "before"));

        writer().inTransaction(tx -> {
            tx.send(output, "k", "open").join();
            producer().sendAndWait(ProducerRecord.of(output, "after"));

            assertThat(read(uncommitted, 3)).containsExactly("before", "open", "after");
            assertThat(read(committed, 1)).containsExactly("before");
            assertThat(committed.poll(Duration.ofMillis(50))).isEmpty();
            assertThat(committed.lag()).isEqualTo(2);
            committed.seek(partition, Position.latest());
            uncommitted.seek(partition, Position.latest());
            assertThat(committed.position(partition)).isOne();
            assertThat(uncommitted.position(partition)).isEqualTo(3);
        });

        assertThat(read(committed, 2)).containsExactly("open", "after");
    }

    @Test
    void shouldCommitOffsetsWithTheOutputAndRewindAfterAnAbort() {
        createTopics();
        producer().sendAndWait(ProducerRecord.of(input, "a"));
        var writer = writer();
        var member = consumer(settings -> settings.group(input));
        member.subscribe(List.of(input));
        assertThat(read(member, 1)).containsExactly("a");

        assertThatThrownBy(() -> writer.inTransaction(member, tx -> {
                    tx.send(output, "k", "aborted").join();
                    throw new IOException("database down");
                }))
                .isInstanceOf(IOException.class);
        String again = read(member, 1).get(0);
        writer.inTransaction(member, tx -> tx.send(output, "k", again));

        var partition = new TopicPartition(input, 0);
        assertThat(member.committed(List.of(partition)))
                .hasEntrySatisfying(
                        partition, offset -> assertThat(offset.offset()).isOne());
        assertThat(read(reader(output, Isolation.READ_COMMITTED), 1)).containsExactly("a");
    }

    @Test
    void shouldFenceAnEarlierProducerOfTheSameId() {
        createTopics();
        var zombie = writer();
        var successor = writer();

        var failure = catchThrowableOfType(
                ThalwegException.class,
                () -> zombie.inTransaction(tx -> {
                    tx.send(output, "k", "zombie").join();
                    successor.inTransaction(next -> next.send(output, "k", "a"));
                }));
        successor.inTransaction(tx -> tx.send(output, "k", "b"));

        assertThat(failure.reason()).isEqualTo(ErrorReason.PRODUCER_FENCED);
        assertThat(read(reader(output, Isolation.READ_COMMITTED), 2)).containsExactly("a", "b");
    }

    @Test
    void shouldAbortAfterTheTimeoutAndContinue() {
        createTopics();
        var writer = transactional(input, Duration.ofSeconds(2));
        var reader = reader(output, Isolation.READ_COMMITTED);

        var failure = catchThrowableOfType(
                ThalwegException.class,
                () -> writer.inTransaction(tx -> {
                    tx.send(output, "k", "slow").join();
                    producer().sendAndWait(ProducerRecord.of(output, "plain"));
                    advance(Duration.ofSeconds(2));
                    assertThat(read(reader, 1)).containsExactly("plain");
                }));
        writer.inTransaction(tx -> tx.send(output, "k", "next"));

        assertThat(failure.reason()).isEqualTo(ErrorReason.TRANSACTION_ABORTED);
        assertThat(read(reader, 1)).containsExactly("next");
    }
}
