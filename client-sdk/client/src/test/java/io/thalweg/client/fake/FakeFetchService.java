package io.thalweg.client.fake;

import io.grpc.stub.StreamObserver;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.FetchCommand;
import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.proto.v1.FetchResponse;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.ListOffsetsRequest;
import io.thalweg.proto.v1.ListOffsetsResponse;
import io.thalweg.proto.v1.OpenPartition;
import io.thalweg.proto.v1.Redirect;
import java.util.LinkedHashMap;
import java.util.Map;

/** Pushes the fake logs, paced by credits. */
final class FakeFetchService extends FetchServiceGrpc.FetchServiceImplBase {
    private static final int MAX_PUSH = 64 << 10;

    private final FakeCluster cluster;
    private final FakeBroker broker;

    FakeFetchService(FakeCluster cluster, FakeBroker broker) {
        this.cluster = cluster;
        this.broker = broker;
    }

    @Override
    public void listOffsets(ListOffsetsRequest request, StreamObserver<ListOffsetsResponse> out) {
        try {
            broker.receiveLookup(request.hasCountFrom());
            FakeTopic topic = cluster.topic(request.getTopic(), request.getTopicId());
            FakePartition partition = cluster.led(broker.id(), topic, request.getPartition());
            long offset = request.hasEarliest() ? partition.logStart() : partition.logEnd();
            out.onNext(ListOffsetsResponse.newBuilder()
                    .setOffset(offset)
                    .setLogStart(partition.logStart())
                    .setHighWatermark(partition.logEnd())
                    .setLogEnd(partition.logEnd())
                    .setTimeMillis(-1)
                    .build());
            out.onCompleted();
        } catch (Refused e) {
            out.onError(FakeBroker.toFailure(e));
        }
    }

    @Override
    public StreamObserver<FetchCommand> fetchStream(StreamObserver<FetchEvent> client) {
        var out = new SharedStream<>(client);
        broker.opened(out);
        broker.fetchStreamOpened();
        return new Session(out);
    }

    /** One stream. Guarded by itself. */
    private final class Session implements StreamObserver<FetchCommand> {
        private final StreamObserver<FetchEvent> out;
        private final Map<Integer, Position> positions = new LinkedHashMap<>();
        private final Runnable watcher = this::push;
        private long credit;
        private boolean over;

        Session(StreamObserver<FetchEvent> out) {
            this.out = out;
        }

        @Override
        public void onNext(FetchCommand command) {
            synchronized (this) {
                switch (command.getCommandCase()) {
                    case OPEN -> open(command.getOpen());
                    case CLOSE -> positions.remove(command.getClose().getSubscription());
                    case CREDIT -> credit += command.getCredit().getBytes();
                    case COMMAND_NOT_SET -> {}
                }
            }
            push();
        }

        private void open(OpenPartition open) {
            broker.opens().add(open);
            try {
                FakeTopic topic = cluster.topic("", open.getTopicId());
                FakePartition partition = served(topic, open);
                int inRack = cluster.brokerIn(open.getRack());
                if (inRack != 0 && inRack != broker.id()) {
                    out.onNext(FetchEvent.newBuilder()
                            .setSubscription(open.getSubscription())
                            .setRedirect(Redirect.newBuilder().setBrokerId(inRack))
                            .build());
                    return;
                }
                partition.onChange(watcher);
                positions.put(open.getSubscription(), new Position(topic, partition, open));
            } catch (Refused e) {
                end(open.getSubscription(), e);
            }
        }

        private FakePartition served(FakeTopic topic, OpenPartition open) throws Refused {
            if (!open.getFromFollower()) {
                return cluster.led(broker.id(), topic, open.getPartition());
            }
            if (!broker.servesAsFollower()) {
                throw new Refused(ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE, "refused by the test");
            }
            return topic.partitions().get(open.getPartition());
        }

        private void end(int subscription, Refused refused) {
            positions.remove(subscription);
            out.onNext(FetchEvent.newBuilder()
                    .setSubscription(subscription)
                    .setEnded(refused.toStatus())
                    .build());
        }

        private synchronized void push() {
            for (Map.Entry<Integer, Position> entry : Map.copyOf(positions).entrySet()) {
                boolean more = true;
                while (more && credit > 0 && !over && !broker.isFenced()) {
                    more = push(entry.getKey(), entry.getValue());
                }
            }
        }

        private boolean push(int subscription, Position position) {
            try {
                FakePartition partition = served(position.topic, position.open);
                byte[] data = partition.read(position.offset, MAX_PUSH);
                if (data.length == 0) {
                    return false;
                }
                position.offset = partition.nextOffsetOf(data);
                credit -= data.length;
                if (position.open.getAsStored()) {
                    partition.markAsStored(data);
                }
                boolean unverified = position.allowUnverified && partition.hasDamagedFile();
                if (unverified) {
                    data[data.length - 1] ^= 1;
                }
                out.onNext(FetchEvent.newBuilder()
                        .setSubscription(subscription)
                        .setData(FetchResponse.newBuilder()
                                .setHighWatermark(partition.logEnd())
                                .setExpiredEnd(partition.expiredEnd())
                                .setUnverified(unverified)
                                .setBatches(FakeBroker.wrap(data)))
                        .build());
                return true;
            } catch (Refused e) {
                end(subscription, e);
                return false;
            }
        }

        @Override
        public void onError(Throwable failure) {
            over();
        }

        @Override
        public void onCompleted() {
            over();
        }

        private synchronized void over() {
            over = true;
            positions.values().forEach(position -> position.partition.removeWatcher(watcher));
            positions.clear();
            broker.ended(out);
        }
    }

    private static final class Position {
        private final FakeTopic topic;
        private final FakePartition partition;
        private final OpenPartition open;
        private long offset;
        private final boolean allowUnverified;

        Position(FakeTopic topic, FakePartition partition, OpenPartition open) {
            this.allowUnverified = open.getAllowUnverified();
            this.topic = topic;
            this.partition = partition;
            this.open = open;
            this.offset = open.getOffset();
        }
    }
}
