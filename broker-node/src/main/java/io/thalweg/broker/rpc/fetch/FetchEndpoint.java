package io.thalweg.broker.rpc.fetch;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.CallDeadline;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.authorization.TopicCheck;
import io.thalweg.broker.runtime.access.LoadPending;
import io.thalweg.broker.runtime.group.HandOvers;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.FetchCommand;
import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.proto.v1.FetchRequest;
import io.thalweg.proto.v1.FetchResponse;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.ListOffsetsRequest;
import io.thalweg.proto.v1.ListOffsetsResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fetch service. Whatever may read from the disk runs on the reader threads. Wire-compatible with the generated
 * one; the answers of its streams are written by {@link FetchAnswerMarshaller}.
 */
public final class FetchEndpoint implements BindableService {

    /** Subscriptions of all streams together; each takes some hundred bytes. */
    private static final int MOST_SUBSCRIPTIONS = 250_000;

    private static final Logger LOG = LoggerFactory.getLogger(FetchEndpoint.class);

    private final FetchParts parts;
    private final HandOvers handOvers;
    private final PartitionNames names;
    private final OpenCount subscriptions = new OpenCount(MOST_SUBSCRIPTIONS);

    /** Creates the service. */
    public FetchEndpoint(FetchParts parts, HandOvers handOvers) {
        this.handOvers = handOvers;
        this.parts = parts;
        this.names = new PartitionNames(parts.view());
    }

    @Override
    public ServerServiceDefinition bindService() {
        MethodDescriptor<FetchCommand, FetchEvent> generated = FetchServiceGrpc.getFetchStreamMethod();
        MethodDescriptor<FetchCommand, FetchAnswer> stream = generated.toBuilder(
                        generated.getRequestMarshaller(), new FetchAnswerMarshaller(generated.getResponseMarshaller()))
                .build();
        ServiceDescriptor descriptor = ServiceDescriptor.newBuilder(FetchServiceGrpc.SERVICE_NAME)
                .setSchemaDescriptor(FetchServiceGrpc.getServiceDescriptor().getSchemaDescriptor())
                .addMethod(FetchServiceGrpc.getFetchMethod())
                .addMethod(stream)
                .addMethod(FetchServiceGrpc.getListOffsetsMethod())
                .build();
        return ServerServiceDefinition.builder(descriptor)
                .addMethod(FetchServiceGrpc.getFetchMethod(), ServerCalls.asyncUnaryCall(this::fetch))
                .addMethod(stream, ServerCalls.asyncBidiStreamingCall(this::fetchStream))
                .addMethod(FetchServiceGrpc.getListOffsetsMethod(), ServerCalls.asyncUnaryCall(this::listOffsets))
                .build();
    }

    private void fetch(FetchRequest request, StreamObserver<FetchResponse> client) {
        Caller caller = Caller.current();
        TopicCheck rights = new TopicCheck(caller, Operation.READ);
        try {
            PartitionId partition =
                    names.resolve(rights, request.getTopicId(), request.getTopic(), request.getPartition());
            new UnaryFetch(request, partition, (ServerCallStreamObserver<FetchResponse>) client, parts, rights, caller)
                    .start(CallDeadline.patienceNanos());
        } catch (RejectedException e) {
            fail(e, client);
        }
    }

    private StreamObserver<FetchCommand> fetchStream(StreamObserver<FetchAnswer> client) {
        return new FetchStream(
                (ServerCallStreamObserver<FetchAnswer>) client, parts, names, subscriptions, Caller.current());
    }

    private void listOffsets(ListOffsetsRequest request, StreamObserver<ListOffsetsResponse> client) {
        TopicCheck rights = new TopicCheck(Caller.current(), Operation.DESCRIBE);
        String clientId = Caller.current().client().clientId();
        OffsetLookup lookup = new OffsetLookup(parts.partitions(), parts.hints());
        parts.readers().execute(() -> listOffsets(request, client, rights, clientId, lookup));
    }

    private void listOffsets(
            ListOffsetsRequest request,
            StreamObserver<ListOffsetsResponse> client,
            TopicCheck rights,
            String clientId,
            OffsetLookup lookup) {
        try {
            PartitionId partition =
                    names.resolve(rights, request.getTopicId(), request.getTopic(), request.getPartition());
            ListOffsetsResponse found = lookup.answer(partition, request);
            if (!request.hasTimeMillis() && !request.hasCountFrom()) {
                long offset = handOvers.answer(partition, clientId, found.getLogStart(), found.getOffset());
                found = found.toBuilder().setOffset(offset).build();
            }
            client.onNext(found);
            client.onCompleted();
        } catch (LoadPending pending) {
            if (!((ServerCallStreamObserver<?>) client).isCancelled()) {
                pending.onProgress(
                        () -> parts.readers().execute(() -> listOffsets(request, client, rights, clientId, lookup)));
            }
        } catch (RejectedException e) {
            fail(e, client);
        } catch (RuntimeException e) {
            LOG.error("an offset lookup in {} failed", request.getTopic(), e);
            fail(
                    new RejectedException(Failure.of(
                            ErrorReason.ERROR_REASON_INTERNAL,
                            "The offset lookup failed on the broker: " + e.getMessage())),
                    client);
        }
    }

    private void fail(RejectedException rejected, StreamObserver<?> client) {
        parts.listener().onError(rejected.failure().reason());
        client.onError(StatusMapper.exception(rejected.failure()));
    }
}
