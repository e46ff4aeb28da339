package io.thalweg.client.internal.rpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.runtime.port.FetchStream;
import io.thalweg.client.internal.runtime.port.FetchedData;
import io.thalweg.client.internal.runtime.port.OpenCommand;
import io.thalweg.proto.v1.ClosePartition;
import io.thalweg.proto.v1.FetchCommand;
import io.thalweg.proto.v1.FetchCredit;
import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.proto.v1.FetchResponse;
import io.thalweg.proto.v1.OpenPartition;
import io.thalweg.stream.FrameArrays;
import java.nio.ByteBuffer;

/** A fetch stream on gRPC. The batches are used where protobuf has put them, without another copy. */
final class GrpcFetchStream implements FetchStream {
    private final OutStream<FetchCommand, FetchEvent> stream;

    private GrpcFetchStream(OutStream<FetchCommand, FetchEvent> stream) {
        this.stream = stream;
    }

    static FetchStream open(Channel broker, FetchStream.Listener listener) {
        FrameArrays arrays = new FrameArrays();
        CallOptions options = CallOptions.DEFAULT.withOption(FrameArrays.OPTION, arrays);
        OutStream<FetchCommand, FetchEvent> stream =
                new OutStream<>(event -> deliver(event, arrays, listener), () -> {}, listener::onClosed);
        ClientCalls.asyncBidiStreamingCall(broker.newCall(FetchMarshaller.STREAM, options), stream);
        return new GrpcFetchStream(stream);
    }

    private static void deliver(FetchEvent event, FrameArrays arrays, FetchStream.Listener listener) {
        switch (event.getEventCase()) {
            case DATA -> listener.onData(toData(event.getSubscription(), event.getData(), arrays));
            case ENDED -> {
                BrokerError error = StatusMapper.toError(event.getEnded());
                listener.onEnded(event.getSubscription(), error);
            }
            case REDIRECT ->
                listener.onRedirected(
                        event.getSubscription(), event.getRedirect().getBrokerId());
            case EVENT_NOT_SET -> {}
        }
    }

    private static FetchedData toData(int subscription, FetchResponse response, FrameArrays arrays) {
        ByteBuffer content = FetchMarshaller.batchesOf(response);
        return new FetchedData(
                subscription,
                response.getHighWatermark(),
                response.getExpiredEnd(),
                response.getUnverified(),
                content,
                arrays::recycle);
    }

    @Override
    public void open(OpenCommand command) {
        OpenPartition.Builder open = OpenPartition.newBuilder()
                .setSubscription(command.subscription())
                .setTopicId(Ids.toBytes(command.topicId()))
                .setPartition(command.partition())
                .setOffset(command.offset())
                .setRack(command.rack())
                .setFromFollower(command.fromFollower())
                .setAsStored(command.asStored())
                .setAllowUnverified(command.allowUnverified())
                .setReadUncommitted(command.isolation() == Isolation.READ_UNCOMMITTED);
        if (command.positionEpoch() >= 0) {
            open.setPositionEpoch(command.positionEpoch());
        }
        stream.send(FetchCommand.newBuilder().setOpen(open).build());
    }

    @Override
    public void stop(int subscription) {
        stream.send(FetchCommand.newBuilder()
                .setClose(ClosePartition.newBuilder().setSubscription(subscription))
                .build());
    }

    @Override
    public void credit(long bytes) {
        stream.send(FetchCommand.newBuilder()
                .setCredit(FetchCredit.newBuilder().setBytes(bytes))
                .build());
    }

    @Override
    public void close() {
        stream.close();
    }
}
