package io.thalweg.broker.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.thalweg.metadata.model.CallResponse;
import io.thalweg.metadata.model.CallResult;
import java.util.ArrayList;
import java.util.Comparator;

/** Converts responses to and from the form in which they are stored for retries. Pure. */
public final class StoredResponses {

    private StoredResponses() {}

    /** A response that is too large loses its largest fields, such as warnings. It must not contain a secret. */
    public static CallResponse encode(Message response) {
        if (response.getSerializedSize() <= CallResponse.MAX_BYTES) {
            return new CallResponse(response.toByteArray());
        }
        Message kept = response;
        var fields = new ArrayList<>(response.getAllFields().keySet());
        fields.sort(Comparator.comparingInt(field -> response.newBuilderForType()
                .setField(field, response.getField(field))
                .build()
                .getSerializedSize()));
        while (kept.getSerializedSize() > CallResponse.MAX_BYTES) {
            kept = kept.toBuilder().clearField(fields.remove(fields.size() - 1)).build();
        }
        return new CallResponse(kept.toByteArray());
    }

    /** Also sets the field {@code metadata_index}, which was unknown when the response was encoded. */
    @SuppressWarnings("unchecked") // The builder of a message builds the same type.
    public static <A extends Message> A decode(CallResult result, A type) {
        try {
            Message.Builder response =
                    type.newBuilderForType().mergeFrom(result.response().toByteArray());
            var index = type.getDescriptorForType().findFieldByName("metadata_index");
            return (A) (index == null ? response : response.setField(index, result.index())).build();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(
                    "a stored response is not a " + type.getClass().getSimpleName(), e);
        }
    }
}
