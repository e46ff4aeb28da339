package io.thalweg.broker.rpc.fetch;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.proto.v1.FetchResponse;
import io.thalweg.stream.FileMessage;
import io.thalweg.stream.FilePayload;
import io.thalweg.stream.Payload;
import io.thalweg.stream.PayloadMessage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * Writes answers as the {@code FetchEvent} that they are, with batches from the disk as its last bytes. Thread-safe.
 */
final class FetchAnswerMarshaller implements MethodDescriptor.Marshaller<FetchAnswer> {
    private final MethodDescriptor.Marshaller<FetchEvent> generated;

    FetchAnswerMarshaller(MethodDescriptor.Marshaller<FetchEvent> generated) {
        this.generated = generated;
    }

    @Override
    public InputStream stream(FetchAnswer answer) {
        FilePayload files = answer.files();
        if (files != null) {
            return new FileMessage(head(answer.event(), (int) files.count()), files);
        }
        Payload batches = answer.batches();
        return batches == null
                ? generated.stream(answer.event())
                : new PayloadMessage(head(answer.event(), batches.bytes().remaining()), batches);
    }

    /** The event up to its batches: they are the last field of its last field. */
    private static byte[] head(FetchEvent event, int batchBytes) {
        byte[] before = FetchEvent.newBuilder()
                .setSubscription(event.getSubscription())
                .build()
                .toByteArray();
        FetchResponse data = event.getData();
        int dataHead = data.getSerializedSize()
                + CodedOutputStream.computeTagSize(FetchResponse.BATCHES_FIELD_NUMBER)
                + CodedOutputStream.computeUInt32SizeNoTag(batchBytes);
        int dataBytes = dataHead + batchBytes;
        byte[] head = new byte
                [before.length
                        + CodedOutputStream.computeTagSize(FetchEvent.DATA_FIELD_NUMBER)
                        + CodedOutputStream.computeUInt32SizeNoTag(dataBytes)
                        + dataHead];
        CodedOutputStream output = CodedOutputStream.newInstance(head);
        try {
            output.writeRawBytes(before);
            output.writeTag(FetchEvent.DATA_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            output.writeUInt32NoTag(dataBytes);
            data.writeTo(output);
            output.writeTag(FetchResponse.BATCHES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            output.writeUInt32NoTag(batchBytes);
            output.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return head;
    }

    @Override
    public FetchAnswer parse(InputStream stream) {
        return FetchAnswer.of(generated.parse(stream));
    }
}
