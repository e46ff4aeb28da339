package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.consumer.ConsumerSettings;
import io.thalweg.client.api.consumer.FetchSettings;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerSettings;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.consume.PollConsumer;
import io.thalweg.client.internal.runtime.produce.TransactionWriter;
import io.thalweg.client.internal.scheduling.Scheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Puts together the listener of a consumer group. */
final class GroupEngine implements ListenerEngine {

    private static final int POLL_RECORDS = 1_000;
    private static final long FETCH_BYTES = 16L << 20;

    private final PollConsumer<byte[], byte[]> consumer;
    private final WorkQueue queue;
    private final ListenerStatus status;
    private final ListenerMeters meters;
    private final @Nullable DeadLetterTopic deadLetters;
    private final @Nullable TransactionCommitter transactions;
    private final PollLoop loop;
    private final RecordProcessor<?, ?> processor;

    GroupEngine(
            ClientCore core,
            ListenerSettings<?, ?> settings,
            String name,
            Admin admin,
            HandlerWatchdog watchdog,
            Supplier<Producer<byte[], byte[]>> producers,
            Function<ProducerSettings<?, ?>, TransactionWriter> writers) {
        String topic = settings.deadLetters();
        deadLetters = topic == null ? null : new DeadLetterTopic(topic, producers.get(), admin);
        // The processor skips the redeliveries of other groups, so that their offsets are committed.
        FetchSettings fetch = new FetchSettings(POLL_RECORDS, FETCH_BYTES, settings.reset(), true);
        consumer = new PollConsumer<>(
                core,
                new ConsumerSettings<>(
                        Serdes.bytes(), Serdes.bytes(), fetch, Isolation.READ_COMMITTED, settings.membership()));
        BooleanSupplier surelyMember = consumer.control()::isSurelyMember;
        queue = new WorkQueue(settings, core.clocks(), surelyMember, consumer::wakeup);
        consumer.control().promiseCommits();
        consumer.control().report(watchdog::longestStall, queue::retries);
        status = new ListenerStatus(core, settings, queue, surelyMember);
        meters = new ListenerMeters(core.meters(), settings.group(), () -> queue.ask(Scheduler::unfinished));
        Intake intake = new Intake(consumer, queue, core.clocks(), deadLetters);
        transactions = settings.exactlyOnce()
                ? new TransactionCommitter(
                        core,
                        settings,
                        intake,
                        queue,
                        status,
                        meters,
                        writers.apply(OutputTransaction.SETTINGS),
                        name + "-committer")
                : null;
        Committer committer = transactions != null
                ? transactions
                : new OffsetCommitter(consumer, intake, status, core.clocks(), settings.commitInterval());
        loop = new PollLoop(settings, consumer, intake, committer, queue, status, core.clocks());
        processor = new RecordProcessor<>(core, settings, queue, status, meters, deadLetters, watchdog);
    }

    @Override
    public ListenerStatus status() {
        return status;
    }

    @Override
    public ListenerMeters meters() {
        return meters;
    }

    @Override
    public Dispatcher dispatcher() {
        return queue;
    }

    @Override
    public void run() {
        if (transactions != null) {
            transactions.start();
        }
        loop.run();
    }

    @Override
    public void work() {
        processor.work();
    }

    @Override
    public void close() {
        if (transactions != null) {
            transactions.close();
        }
        if (deadLetters != null) {
            // What it still holds belongs to records that come again, so it is not worth a long wait.
            deadLetters.producer().close(Collections.min(List.of(Duration.ofSeconds(1), status.timeToEnd())));
        }
    }

    @Override
    public Set<TopicPartition> assignment() {
        return Collections.unmodifiableSet(consumer.assignment());
    }

    @Override
    public int inFlight() {
        return queue.ask(Scheduler::unfinished);
    }

    @Override
    public int retrying() {
        return queue.ask(Scheduler::delayed);
    }
}
