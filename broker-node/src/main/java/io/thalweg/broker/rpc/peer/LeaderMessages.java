package io.thalweg.broker.rpc.peer;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.thalweg.proto.v1.FollowerMessage;
import io.thalweg.proto.v1.LeaderMessage;
import io.thalweg.proto.v1.ReplicationServiceGrpc;
import io.thalweg.stream.HeldMessage;
import io.thalweg.stream.LeasedMessage;
import java.io.IOException;
import java.io.InputStream;

/**
 * Parses the messages of a leader without copying their batches. The batches stay in the memory in which the message
 * was received: pooled direct memory or an array.
 */
final class LeaderMessages implements MethodDescriptor.Marshaller<ReceivedMessage> {
    private final MethodDescriptor.Marshaller<LeaderMessage> generated;

    private LeaderMessages(MethodDescriptor.Marshaller<LeaderMessage> generated) {
        this.generated = generated;
    }

    /** The method to call, on the wire the same as the generated one. */
    static MethodDescriptor<FollowerMessage, ReceivedMessage> method() {
        MethodDescriptor<FollowerMessage, LeaderMessage> method = ReplicationServiceGrpc.getSyncMethod();
        return method.toBuilder(method.getRequestMarshaller(), new LeaderMessages(method.getResponseMarshaller()))
                .build();
    }

    @Override
    public InputStream stream(ReceivedMessage value) {
        return generated.stream(value.message());
    }

    @Override
    public ReceivedMessage parse(InputStream stream) {
        try {
            if (stream instanceof LeasedMessage leased) {
                PushReader.Parsed push = PushReader.read(leased.content());
                if (push != null) {
                    return new ReceivedMessage(push.message(), push.batches(), leased);
                }
            }
            CodedInputStream input = UnsafeByteOperations.unsafeWrap(HeldMessage.contentOf(stream))
                    .newCodedInput();
            input.enableAliasing(true);
            return ReceivedMessage.onHeap(LeaderMessage.parseFrom(input));
        } catch (IOException e) {
            throw Status.INTERNAL
                    .withDescription("invalid replication message")
                    .withCause(e)
                    .asRuntimeException();
        }
    }
}
