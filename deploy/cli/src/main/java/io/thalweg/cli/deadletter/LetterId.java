package io.thalweg.cli.deadletter;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.consumer.ConsumerRecord;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;

/** Where a dead letter lies in its topic; written {@code PARTITION:OFFSET}. */
public record LetterId(int partition, long offset) {
    static LetterId of(ConsumerRecord<?, ?> record) {
        return new LetterId(record.partition(), record.offset());
    }

    CommandFailure notFoundIn(String topic, String what) {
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

    static final class Converter implements CommandLine.ITypeConverter<LetterId> {
        private static final Pattern ID = Pattern.compile("(\\d{1,9}):(\\d{1,18})");

        @Override
        public LetterId convert(String text) {
            Matcher id = ID.matcher(text);
            if (!id.matches()) {
                throw new CommandLine.TypeConversionException(
                        "'" + text + "' is not a dead letter ID; expected PARTITION:OFFSET, such as 0:17");
            }
            return new LetterId(Integer.parseInt(id.group(1)), Long.parseLong(id.group(2)));
        }
    }
}
