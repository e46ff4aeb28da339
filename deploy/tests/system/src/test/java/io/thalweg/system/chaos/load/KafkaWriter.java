package io.thalweg.system.chaos.load;

import io.thalweg.system.chaos.history.Outcome;
import io.thalweg.system.chaos.history.Write;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RetriableException;

/** As {@link Writer}, with Kafka's idempotent producer, which never says that a record is surely not stored. */
final class KafkaWriter {
    private static final long PER_PRODUCER = 1_000_000_000L;
    private static final int UNDER_WAY = 100;
    private static final long PAUSE_MILLIS = 4;

    private final KafkaProducer<String, Long> producer;
    private final int id;
    private final Topic topic;
    private final Recorder recorder;
    private final Semaphore room = new Semaphore(UNDER_WAY);
    private final Worker worker;
    private long next;

    KafkaWriter(KafkaProducer<String, Long> producer, int id, Topic topic, Recorder recorder) {
        this.producer = producer;
        this.id = id;
        this.topic = topic;
        this.recorder = recorder;
        this.next = id * PER_PRODUCER;
        this.worker = Worker.start("writer-" + id, recorder, () -> PAUSE_MILLIS, this::step, producer::close);
    }

    private void step() throws InterruptedException {
        if (!room.tryAcquire(PAUSE_MILLIS * 50, TimeUnit.MILLISECONDS)) {
            return;
        }
        long value = next++;
        int partition = Math.floorMod(value, topic.partitions());
        long invoked = System.nanoTime();
        producer.send(new ProducerRecord<>(topic.name(), partition, "writer-" + id, value), (metadata, problem) -> {
            long now = System.nanoTime();
            if (problem == null) {
                recorder.write(new Write(id, value, partition, invoked, now, Outcome.DONE, metadata.offset()));
            } else {
                failed(problem);
                recorder.write(new Write(id, value, partition, invoked, now, Outcome.UNKNOWN, -1));
            }
            room.release();
        });
    }

    /** Only the end of its time excuses a send. */
    private void failed(Exception problem) {
        recorder.failure(problem.getClass().getSimpleName());
        if (!(problem instanceof RetriableException)) {
            recorder.surprise("writer-" + id, "was told " + problem);
        }
    }

    /** Stops sending; closing the producer waits for all answers. */
    void end() {
        worker.end();
    }
}
