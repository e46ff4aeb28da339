package io.thalweg.client.fake;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.thalweg.proto.v1.AckOutcome;
import io.thalweg.proto.v1.AckResult;
import io.thalweg.proto.v1.AcknowledgeRequest;
import io.thalweg.proto.v1.AcknowledgeResponse;
import io.thalweg.proto.v1.CreateQueueRequest;
import io.thalweg.proto.v1.CreateQueueResponse;
import io.thalweg.proto.v1.DescribeQueueRequest;
import io.thalweg.proto.v1.DescribeQueueResponse;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.QueueAdminServiceGrpc;
import io.thalweg.proto.v1.QueueServiceGrpc;
import io.thalweg.proto.v1.ReceiveRequest;
import io.thalweg.proto.v1.ReceiveResponse;
import io.thalweg.proto.v1.ReceivedRecord;
import io.thalweg.proto.v1.RecordAck;
import io.thalweg.proto.v1.ResetQueueRequest;
import io.thalweg.proto.v1.ResetQueueResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One share group that tests fill and watch. It has no order, back-off or expiry. A record's value is its receipt, so
 * values must be unique.
 */
public final class FakeQueues {
    private static final int MAX_WAIT_MILLIS = 20;

    private final Deque<ReceivedRecord> available = new ArrayDeque<>();
    private final Map<ByteString, ReceivedRecord> locked = new HashMap<>();
    private final List<RecordAck> applied = new ArrayList<>();
    private final Map<AckOutcome, ErrorReason> refusals = new EnumMap<>(AckOutcome.class);
    private final Set<Integer> stalled = new HashSet<>();
    private @Nullable Map<String, String> settings;
    private @Nullable ErrorReason refusal;
    private int lockMillis = 3_600_000;
    private long nextOffset;
    private int acknowledgeCalls;
    private int refusedAcks;
    private final List<ResetQueueRequest> resets = new CopyOnWriteArrayList<>();

    public List<ResetQueueRequest> resets() {
        return List.copyOf(resets);
    }

    public synchronized void offer(String... values) {
        for (String value : values) {
            offer(ReceivedRecord.newBuilder().setValue(ByteString.copyFromUtf8(value)));
        }
    }

    public synchronized void offer(ReceivedRecord.Builder record) {
        available.add(record.setTopic("orders")
                .setOffset(nextOffset++)
                .setReceipt(record.getValue())
                .setAttempt(1)
                .build());
    }

    public synchronized void lockMillis(int millis) {
        lockMillis = millis;
    }

    /** Creates or changes the group. Null deletes it. */
    public synchronized void settings(@Nullable Map<String, String> values) {
        settings = values;
    }

    public synchronized Map<String, String> settings() {
        return settings == null ? Map.of() : settings;
    }

    /** Refuses this outcome from here on; null ends that. */
    public synchronized void refuse(AckOutcome outcome, @Nullable ErrorReason reason) {
        refusals.compute(outcome, (same, before) -> reason);
    }

    /** Refuses every call. */
    public synchronized void refuseCalls(ErrorReason reason) {
        refusal = reason;
    }

    /** This broker never responds to Receive. */
    public synchronized void stall(int broker) {
        stalled.add(broker);
    }

    /** Returns the values of the records that got this outcome, in order. */
    public synchronized List<String> with(AckOutcome outcome) {
        return applied.stream()
                .filter(ack -> ack.getOutcome() == outcome)
                .map(ack -> ack.getReceipt().toStringUtf8())
                .toList();
    }

    public synchronized List<RecordAck> applied() {
        return List.copyOf(applied);
    }

    public synchronized int locked() {
        return locked.size();
    }

    public synchronized int acknowledgeCalls() {
        return acknowledgeCalls;
    }

    public synchronized int refusedAcks() {
        return refusedAcks;
    }

    private synchronized CreateQueueResponse create(CreateQueueRequest request) throws Refused {
        admit();
        if (settings == null) {
            settings = request.getSettingsMap();
        }
        return CreateQueueResponse.newBuilder().putAllSettings(settings).build();
    }

    private synchronized ReceiveResponse receive(ReceiveRequest request) throws Refused {
        admit();
        if (settings == null && request.getRequireGroup()) {
            throw new Refused(ErrorReason.ERROR_REASON_GROUP_NOT_FOUND, "no such group");
        }
        ReceiveResponse.Builder response = ReceiveResponse.newBuilder();
        while (!available.isEmpty() && response.getRecordsCount() < request.getMaxRecords()) {
            ReceivedRecord next = available.remove();
            ReceivedRecord record = next.toBuilder()
                    .setDeliveryCount(next.getDeliveryCount() + 1)
                    .setLockMillis(lockMillis)
                    .build();
            locked.put(record.getReceipt(), record);
            response.addRecords(record);
        }
        return response.build();
    }

    private synchronized AcknowledgeResponse acknowledge(AcknowledgeRequest request) throws Refused {
        admit();
        acknowledgeCalls++;
        AcknowledgeResponse.Builder response = AcknowledgeResponse.newBuilder();
        for (RecordAck ack : request.getAcksList()) {
            ErrorReason reason = locked.containsKey(ack.getReceipt())
                    ? refusals.get(ack.getOutcome())
                    : ErrorReason.ERROR_REASON_LOCK_LOST;
            AckResult.Builder result = response.addResultsBuilder();
            if (reason == null) {
                apply(ack);
            } else {
                refusedAcks++;
                result.setError(new Refused(reason, "refused by the test").toStatus());
            }
        }
        return response.build();
    }

    private void apply(RecordAck ack) {
        applied.add(ack);
        if (ack.getOutcome() == AckOutcome.RENEW) {
            return;
        }
        ReceivedRecord record = Objects.requireNonNull(locked.remove(ack.getReceipt()));
        if (ack.getOutcome() == AckOutcome.UNLOCK) {
            available.add(record);
        } else if (ack.getOutcome() == AckOutcome.RELEASE) {
            available.add(record.toBuilder().setAttempt(record.getAttempt() + 1).build());
        }
    }

    private void admit() throws Refused {
        if (refusal != null) {
            throw new Refused(refusal, "refused by the test");
        }
    }

    private synchronized boolean isStalled(int broker) {
        return stalled.contains(broker);
    }

    private synchronized boolean isEmpty() {
        return available.isEmpty();
    }

    private interface Call<T> {
        T run() throws Refused;
    }

    private static <T> void respond(StreamObserver<T> out, Call<T> call) {
        try {
            out.onNext(call.run());
            out.onCompleted();
        } catch (Refused e) {
            out.onError(FakeBroker.toFailure(e));
        }
    }

    BindableService adminService() {
        return new QueueAdminServiceGrpc.QueueAdminServiceImplBase() {
            @Override
            public void describeQueue(DescribeQueueRequest request, StreamObserver<DescribeQueueResponse> out) {
                out.onNext(DescribeQueueResponse.newBuilder()
                        .putAllSettings(settings())
                        .build());
                out.onCompleted();
            }

            @Override
            public void resetQueue(ResetQueueRequest request, StreamObserver<ResetQueueResponse> out) {
                resets.add(request);
                out.onNext(ResetQueueResponse.getDefaultInstance());
                out.onCompleted();
            }

            @Override
            public void createQueue(CreateQueueRequest request, StreamObserver<CreateQueueResponse> out) {
                respond(out, () -> FakeQueues.this.create(request));
            }
        };
    }

    BindableService service(int broker) {
        return new QueueServiceGrpc.QueueServiceImplBase() {
            @Override
            public void receive(ReceiveRequest request, StreamObserver<ReceiveResponse> out) {
                if (!isStalled(broker)) {
                    int wait = isEmpty() ? Math.min(MAX_WAIT_MILLIS, request.getWaitMillis()) : 0;
                    CompletableFuture.runAsync(
                            () -> respond(out, () -> FakeQueues.this.receive(request)),
                            CompletableFuture.delayedExecutor(wait, TimeUnit.MILLISECONDS));
                }
            }

            @Override
            public void acknowledge(AcknowledgeRequest request, StreamObserver<AcknowledgeResponse> out) {
                respond(out, () -> FakeQueues.this.acknowledge(request));
            }
        };
    }
}
