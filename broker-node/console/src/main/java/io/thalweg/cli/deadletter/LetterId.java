package io.thalweg.cli.deadletter;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.consumer.ConsumerRecord;

/** Where a dead letter lies in its topic; written {@code PARTITION:OFFSET}. */
public record LetterId(int partition, long offset) {
    public static LetterId of(ConsumerRecord<?, ?> record) {
        return new LetterId(record.partition(), record.offset());
    }

    public CommandFailure notFoundIn(String topic, String what) {
        return new CommandFailure(
                ExitCode.NOT_FOUND,
                "DEAD_LETTER_NOT_FOUND",
                "there is no " + what + " " + this + " in " + topic,
                "run `thalweg dead-letter list " + topic + " --all` to see all dead letters");
    }

    @Override
    public String toString() {
        return partition + ":" + offset;
    }
}
