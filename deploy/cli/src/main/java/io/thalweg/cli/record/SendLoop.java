package io.thalweg.cli.record;

import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends the records of an input. Reads it on a thread of its own: when sending has become hopeless, the command ends
 * though the input may be silent for ever.
 */
final class SendLoop {
    private final RecordSource source;
    private final CompletableFuture<Optional<Exception>> ended = new CompletableFuture<>();
    private final Delivery delivery = new Delivery(() -> ended.complete(Optional.empty()));

    SendLoop(RecordSource source) {
        this.source = source;
    }

    Delivery delivery() {
        return delivery;
    }

    /** Returns when all that was sent has an outcome: null, or why the input was left before its end. */
    @Nullable
    Exception run(Producer<byte[], byte[]> producer) {
        var reader = new Thread(() -> readToItsEnd(producer), "produce-input");
        reader.setDaemon(true);
        reader.start();
        Exception stop = ended.join().orElse(null);
        producer.flush().join();
        return stop;
    }

    /** Whoever waits hears of its end, also when the memory does not hold a line. */
    private void readToItsEnd(Producer<byte[], byte[]> producer) {
        try {
            ended.complete(Optional.ofNullable(read(producer)));
        } catch (OutOfMemoryError e) {
            ended.complete(Optional.of(
                    new IOException("line " + source.line() + " or a later line does not fit in memory", e)));
        }
    }

    private @Nullable Exception read(Producer<byte[], byte[]> producer) {
        try {
            ProducerRecord<byte[], byte[]> record = source.next();
            while (record != null && !delivery.hopeless()) {
                long line = source.line();
                delivery.begin();
                producer.send(record).whenComplete((where, failure) -> delivery.outcome(line, failure));
                record = source.next();
            }
            return null;
        } catch (WrongLine | IOException | RuntimeException e) {
            return e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return e;
        }
    }
}
