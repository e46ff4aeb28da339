package io.thalweg.serde.protobuf;

import com.google.protobuf.GeneratedMessageLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.thalweg.client.api.serde.Serdes;
import java.io.UncheckedIOException;
import java.util.List;

/** Rejects a message with an unpaired surrogate, which Protobuf writes as a question mark. */
final class TextCheck {
    private TextCheck() {}

    /** Reflection is slow, so it only confirms what two cheaper tests suggest. A lite message has no reflection. */
    static void require(MessageLite message, byte[] written, int start) {
        if (!(message instanceof GeneratedMessageLite)
                && hasQuestionMark(written)
                && differs(message, written, start)) {
            visit(message);
        }
    }

    private static boolean hasQuestionMark(byte[] bytes) {
        for (byte each : bytes) {
            if (each == '?') {
                return true;
            }
        }
        return false;
    }

    private static boolean differs(MessageLite message, byte[] written, int start) {
        try {
            return !message.equals(message.getParserForType().parsePartialFrom(written, start, written.length - start));
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private static void visit(Object value) {
        if (value instanceof String text) {
            Serdes.string().serialize("", text);
        } else if (value instanceof List<?> elements) {
            elements.forEach(TextCheck::visit);
        } else if (value instanceof Message message) {
            message.getAllFields().values().forEach(TextCheck::visit);
        }
    }
}
