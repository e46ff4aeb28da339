package io.thalweg.client.fake;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.thalweg.proto.v1.ClusterServiceGrpc;
import io.thalweg.proto.v1.MetadataRequest;
import io.thalweg.proto.v1.MetadataUpdate;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** Metadata from the fake cluster's present state. */
final class FakeClusterService extends ClusterServiceGrpc.ClusterServiceImplBase {
    private final FakeCluster cluster;
    private final FakeBroker broker;
    private volatile Runnable lateAnswer = () -> {};

    FakeClusterService(FakeCluster cluster, FakeBroker broker) {
        this.cluster = cluster;
        this.broker = broker;
    }

    @Override
    public void getMetadata(MetadataRequest request, StreamObserver<MetadataUpdate> out) {
        out.onNext(cluster.describe(request));
        out.onCompleted();
    }

    @Override
    public StreamObserver<MetadataRequest> watchMetadata(StreamObserver<MetadataUpdate> client) {
        var out = new SharedStream<>(client);
        Set<String> watched = new ConcurrentSkipListSet<>();
        Runnable watcher = () -> {
            synchronized (out) {
                out.onNext(cluster.describe(watched));
            }
        };
        if (broker.answersWatchesLate()) {
            lateAnswer.run();
            lateAnswer = watcher;
        }
        cluster.addWatcher(watcher);
        broker.opened(out);
        return new StreamObserver<>() {
            @Override
            public void onNext(MetadataRequest request) {
                broker.watchRequested();
                watched.addAll(request.getTopicsList());
                if (watched.size() > 10_000
                        || watched.stream().mapToInt(String::length).sum() > 1 << 20) {
                    out.onError(Status.INVALID_ARGUMENT
                            .withDescription("too many topics")
                            .asException());
                    return;
                }
                if (broker.answersWatchesLate()) {
                    return;
                }
                synchronized (out) {
                    out.onNext(cluster.describe(request));
                }
            }

            @Override
            public void onError(Throwable failure) {
                cluster.removeWatcher(watcher);
                broker.ended(out);
            }

            @Override
            public void onCompleted() {
                cluster.removeWatcher(watcher);
                broker.ended(out);
            }
        };
    }
}
