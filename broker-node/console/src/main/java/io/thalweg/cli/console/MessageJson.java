package io.thalweg.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.ErrorInfo;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.proto.console.ScanResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Messages in protobuf's JSON form, within bounds: as objects and as text they are many times their bytes. */
final class MessageJson {
    /** A reset of 10 000 partitions has half as many. */
    private static final int MOST_VALUES = 100_000;

    private static final int MOST_DEPTH = 16;
    private static final int MOST_CHARACTERS = 6 << 20;
    private static final JsonFormat.Printer PRINTER = JsonFormat.printer()
            .usingTypeRegistry(JsonFormat.TypeRegistry.newBuilder()
                    .add(ErrorInfo.getDescriptor())
                    .build())
            .alwaysPrintFieldsWithNoPresence()
            .omittingInsignificantWhitespace();

    private MessageJson() {}

    /** @throws IllegalArgumentException if it is no such message; it does not quote the text, which may be a secret */
    static Message read(ByteBuffer body, Message prototype) {
        String text = UTF_8.decode(body.duplicate()).toString();
        Message.Builder message = prototype.newBuilderForType();
        try {
            Json.requireSmall(text, MOST_VALUES, MOST_DEPTH);
            JsonFormat.parser().merge(text, message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("a field of the request is unknown, or its value is out of range");
        }
        return message.build();
    }

    static String write(Message message) {
        var text = new BoundedText();
        try {
            if (message instanceof ScanResponse records) {
                text.append(ScanJson.write(records));
            } else {
                PRINTER.appendTo(message, text);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.text.toString();
    }

    static <M> M parse(Parser<M> parser, byte[] bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class BoundedText implements Appendable {
        private final StringBuilder text = new StringBuilder();

        @Override
        public Appendable append(CharSequence more) {
            if (text.length() + more.length() > MOST_CHARACTERS) {
                throw new CommandFailure(
                        ExitCode.REFUSED,
                        "TOO_LARGE",
                        "the response is too large for the console",
                        "use the command line");
            }
            text.append(more);
            return this;
        }

        @Override
        public Appendable append(CharSequence more, int start, int end) {
            return append(more.subSequence(start, end));
        }

        @Override
        public Appendable append(char more) {
            return append(String.valueOf(more));
        }
    }
}
