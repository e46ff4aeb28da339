package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.observe.Interceptor;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.batching.RegistryFailures;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.observe.Interceptors;
import io.thalweg.client.internal.runtime.port.QueueAck.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a worker does with a task of a queue: deserialize, handle, send the output. Each record gets exactly one
 * outcome, and the brokers then retry it or write its dead letter. The worker does not wait for acknowledgements.
 * Thread-safe.
 */
public final class QueueProcessor<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(QueueProcessor.class);

    /** The broker keeps no more than this in a dead letter. */
    private static final int MAX_MESSAGE_CHARS = 1_000;

    private final ListenerSettings<K, V> settings;
    private final int maxAttempts;
    private final Interceptors interceptors;
    private final Clocks clocks;
    private final Supplier<QueueRules> rules;
    private final QueueOutcomes outcomes;
    private final HandlerWatchdog watchdog;

    public QueueProcessor(
            ListenerSettings<K, V> settings,
            Interceptors interceptors,
            Clocks clocks,
            Supplier<QueueRules> rules,
            QueueOutcomes outcomes,
            HandlerWatchdog watchdog) {
        this.watchdog = watchdog;
        this.settings = settings;
        this.maxAttempts = Objects.requireNonNull(settings.queue()).maxAttempts();
        this.interceptors = interceptors;
        this.clocks = clocks;
        this.rules = rules;
        this.outcomes = outcomes;
    }

    public void process(QueueTask task) {
        try {
            if (!task.unsent.isEmpty()) {
                send(task);
            } else if (task.isHeld(clocks.nowNanos())) {
                attempt(task);
            } else {
                endRegistryWait(task);
                finish(task, Outcome.UNLOCK);
            }
        } catch (Throwable e) {
            // A missing class or a full heap is not the record's fault: it would turn all into dead letters.
            stop(task, ErrorReason.HANDLER_FAILED, "could not be processed", e);
        }
    }

    private void attempt(QueueTask task) {
        List<ConsumerRecord<K, V>> records;
        try {
            records = read(task);
        } catch (ThalwegException e) {
            if (awaitRegistry(task, e)) {
                return;
            }
            throw e;
        }
        if (records.isEmpty()) {
            endRegistryWait(task);
            return;
        }
        try (Interceptor.Scope scope = interceptors.process(settings.group(), records.get(0))) {
            try {
                task.unsent = handle(records);
            } catch (Throwable e) {
                if (e instanceof Error error && !isFaultOfRecord(error)) {
                    throw error;
                }
                scope.failed(e);
                if (!awaitRegistry(task, e)) {
                    retryOrGiveUp(task, e);
                }
                return;
            }
            endRegistryWait(task);
            send(task);
        }
    }

    /**
     * Repeats the attempt under the same locks, and returns true, if an unavailable registry caused the failure. A
     * release would count toward the delivery limit.
     */
    private boolean awaitRegistry(QueueTask task, Throwable failure) {
        ThalwegException outage = RegistryFailures.outage(failure);
        if (outage == null) {
            endRegistryWait(task);
            return false;
        }
        task.awaitsRegistry = true;
        resend(task, outage);
        return true;
    }

    private void endRegistryWait(QueueTask task) {
        if (task.awaitsRegistry) {
            task.awaitsRegistry = false;
            outcomes.sent(task);
        }
    }

    /** Finishes the records that must not reach the handler, and removes them from the task. */
    private List<ConsumerRecord<K, V>> read(QueueTask task) {
        List<RecordLock> locks = task.locks;
        List<ConsumerRecord<K, V>> records = new ArrayList<>(locks.size());
        for (RecordLock lock : locks) {
            ConsumerRecord<K, V> record = read(lock);
            if (record != null) {
                records.add(record);
            } else {
                task.locks =
                        task.locks.stream().filter(other -> !other.equals(lock)).toList();
            }
        }
        return records;
    }

    private @Nullable ConsumerRecord<K, V> read(RecordLock lock) {
        if (DeadLetter.isForOtherGroup(lock.record(), settings.group())) {
            lock.skip();
            outcomes.finish(lock, Outcome.ACCEPT, "");
            return null;
        }
        try {
            return settings.deserialize(lock.record());
        } catch (Exception | Error e) {
            if (e instanceof Error error && !isFaultOfRecord(error) && !Failures.isOversizedAllocation(error)) {
                throw error;
            }
            RegistryFailures.throwIfOutage(e);
            giveUp(new QueueTask(List.of(lock)), DeadLetter.DESERIALIZATION, e);
            return null;
        }
    }

    private boolean isFaultOfRecord(Error error) {
        return Failures.isFaultOfRecord(error, rules.get().hasDeadLetters());
    }

    private List<Send<?, ?>> handle(List<ConsumerRecord<K, V>> records) throws Exception {
        HeldOutput out = new HeldOutput();
        long began = clocks.nowNanos();
        try {
            if (settings.handler() instanceof Batching<K, V> batching) {
                watchdog.call(records.get(0), () -> batching.handler().handle(List.copyOf(records), out));
            } else {
                watchdog.call(records.get(0), () -> settings.handler().handle(records.get(0), out));
            }
            return out.seal();
        } finally {
            out.seal();
            Thread.interrupted(); // A flag that the handler has left would fail the sends.
            outcomes.attempted(clocks.nowNanos() - began);
        }
    }

    private void retryOrGiveUp(QueueTask task, Throwable failure) {
        RecordLock lock = task.locks.get(0);
        int attempt = lock.delivery().attempt();
        if (task.locks.size() > 1
                || !task.isHeld(clocks.nowNanos())
                || attempt >= maxAttempts
                || settings.retry().isNonRetriable(failure)) {
            giveUp(task, DeadLetter.HANDLER, failure);
            return;
        }
        String message = messageOf(failure);
        if (rules.get().isLastDelivery(attempt)) {
            LOG.warn("{} failed in attempt {}, which is the last: {}", describe(task), attempt, message);
        } else {
            LOG.info("{} failed in attempt {}, and will be retried: {}", describe(task), attempt, message);
        }
        outcomes.finish(lock, Outcome.RELEASE, message);
    }

    /** A batch is split at once, because the brokers would count its failure as an attempt of each record. */
    private void giveUp(QueueTask task, String reason, Throwable cause) {
        RecordLock lock = task.locks.get(0);
        int attempt = lock.delivery().attempt();
        String topic = rules.get().deadLetterTopic();
        if (!task.isHeld(clocks.nowNanos())) {
            finish(task, Outcome.UNLOCK);
        } else if (task.locks.size() > 1) {
            LOG.warn(
                    "{} begins a batch of {} that failed; its records are handled one at a time: {}",
                    describe(task),
                    task.locks.size(),
                    Failures.describe(cause));
            task.locks.forEach(each -> outcomes.split(new QueueTask(List.of(each))));
        } else if (topic == null) {
            String what = "failed in attempt " + attempt + " (" + reason + "), and the queue has no dead-letter topic";
            stop(task, ErrorReason.HANDLER_FAILED, what, cause);
        } else {
            String message = messageOf(cause);
            LOG.warn("{} goes to {} after attempt {} ({}): {}", describe(task), topic, attempt, reason, message);
            outcomes.finish(lock, Outcome.REJECT, message);
        }
    }

    private static String messageOf(Throwable failure) {
        String message = Failures.describe(failure);
        return message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS));
    }

    private void send(QueueTask task) {
        if (task.unsent.isEmpty()) {
            // A handler whose lock is lost was interrupted, and may have returned without finishing its work.
            finish(task, task.isLost() ? Outcome.UNLOCK : Outcome.ACCEPT);
        } else if (!task.isHeld(clocks.nowNanos())) {
            outcomes.sent(task);
            finish(task, Outcome.UNLOCK);
        } else {
            List<CompletableFuture<RecordMetadata>> results = Send.startAll(task.unsent);
            CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                    .whenComplete((done, failure) -> sent(task, results));
        }
    }

    private void sent(QueueTask task, List<CompletableFuture<RecordMetadata>> results) {
        for (int index = 0; index < results.size(); index++) {
            try {
                results.get(index).join();
            } catch (RuntimeException e) {
                // The later records are sent again too, so that the last record of a key stays the last.
                task.unsent = List.copyOf(task.unsent.subList(index, results.size()));
                task.acknowledged += index;
                notSent(task, ThalwegException.from(e));
                return;
            }
        }
        outcomes.sent(task);
        finish(task, Outcome.ACCEPT);
    }

    /** This may run on a callback thread, which must not send. */
    private void notSent(QueueTask task, ThalwegException failure) {
        String topic = task.unsent.get(0).record().topic();
        ThalwegException named = Failures.ofOutput(task.acknowledged, topic, failure);
        boolean hasDeadLetters = rules.get().hasDeadLetters();
        task.outputAwaitsRegistry = failure.reason() == ErrorReason.REGISTRY_UNAVAILABLE;
        if (Failures.isSendFaultOfProcess(failure)) {
            stop(task, ErrorReason.HANDLER_FAILED, "has output that could not be sent", failure);
        } else if (Failures.isTemporary(failure)) {
            resend(task, failure);
        } else if (Failures.isInvalidOutput(failure, topic, hasDeadLetters)) {
            outcomes.sent(task);
            giveUp(task, DeadLetter.OUTPUT, named);
        } else if (hasDeadLetters && Failures.needsOperator(failure)) {
            // A missing topic or permission usually affects every record, and must not turn them into dead letters.
            resend(task, named);
        } else {
            stop(task, failure.reason(), "has output that was rejected", named);
        }
    }

    private void resend(QueueTask task, ThalwegException failure) {
        String message = describe(task) + " is not finished: " + failure.getMessage();
        outcomes.resend(task, ThalwegException.of(failure.reason(), message, failure.details(), failure));
    }

    private void finish(QueueTask task, Outcome outcome) {
        for (RecordLock lock : task.locks) {
            outcomes.finish(lock, outcome, "");
        }
    }

    /** Ends the listener unless the lock is lost, and returns the records without using up an attempt. */
    private void stop(QueueTask task, ErrorReason reason, String what, Throwable cause) {
        if (task.isHeld(clocks.nowNanos())) {
            outcomes.fail(Failures.atRecord(settings.group(), task.locks.get(0).record(), reason, what, cause));
        }
        finish(task, Outcome.UNLOCK);
    }

    private String describe(QueueTask task) {
        return Failures.describe(settings.group(), task.locks.get(0).record());
    }
}
