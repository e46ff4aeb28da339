package io.thalweg.cli.payload;

import com.google.protobuf.Any;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;

/**
 * Gives an {@code Any} a JSON form although the schema does not import its type. Its data becomes a {@code BytesValue},
 * whose type URL starts with the original one.
 */
final class UnknownAnys {
    private static final String SUFFIX = "/as/google.protobuf.BytesValue";

    private interface Rewrite {
        void apply(Any.Builder any) throws InvalidProtocolBufferException;
    }

    private UnknownAnys() {}

    static Message wrap(Message message, JsonFormat.TypeRegistry known) throws InvalidProtocolBufferException {
        return rewrite(message, any -> {
            String url = any.getTypeUrl();
            if (!url.isEmpty() && known.find(url.substring(url.lastIndexOf('/') + 1)) == null) {
                any.setTypeUrl(url + SUFFIX)
                        .setValue(BytesValue.of(any.getValue()).toByteString());
            }
        });
    }

    static boolean mayOccurIn(String json) {
        return json.contains(SUFFIX);
    }

    static Message unwrap(Message message) throws InvalidProtocolBufferException {
        return rewrite(message, any -> {
            String url = any.getTypeUrl();
            if (url.endsWith(SUFFIX)) {
                any.setTypeUrl(url.substring(0, url.length() - SUFFIX.length()))
                        .setValue(BytesValue.parseFrom(any.getValue()).getValue());
            }
        });
    }

    private static Message rewrite(Message message, Rewrite rewrite) throws InvalidProtocolBufferException {
        if (message.getDescriptorForType().equals(Any.getDescriptor())) {
            Any.Builder any = Any.newBuilder().mergeFrom(message);
            rewrite.apply(any);
            return any.build();
        }
        Message.Builder result = message.toBuilder();
        for (FieldDescriptor field : message.getAllFields().keySet()) {
            if (field.getType() != FieldDescriptor.Type.MESSAGE) {
                continue;
            }
            if (field.isRepeated()) {
                result.clearField(field);
                for (int index = 0; index < message.getRepeatedFieldCount(field); index++) {
                    result.addRepeatedField(field, rewrite((Message) message.getRepeatedField(field, index), rewrite));
                }
            } else {
                result.setField(field, rewrite((Message) message.getField(field), rewrite));
            }
        }
        return result.build();
    }
}
