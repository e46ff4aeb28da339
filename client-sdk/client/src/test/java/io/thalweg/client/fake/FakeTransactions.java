package io.thalweg.client.fake;

import io.thalweg.proto.v1.AddOffsetsRequest;
import io.thalweg.proto.v1.CommitOffsetsRequest;
import io.thalweg.proto.v1.EndTransactionRequest;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.InitTransactionsRequest;
import io.thalweg.proto.v1.TransactionOwner;
import io.thalweg.proto.v1.TransactionRef;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The transaction coordinator of the fake cluster. Fetches ignore it; tests ask it what has committed. */
public final class FakeTransactions {
    private final FakeCluster cluster;
    private final Map<String, Boolean> deletions = new HashMap<>();
    private final Map<String, Owner> owners = new HashMap<>();
    private final List<Value> committed = new ArrayList<>();
    private final Map<Call, Queue<ErrorReason>> refusals = new EnumMap<>(Call.class);
    private final Map<Call, Integer> calls = new EnumMap<>(Call.class);
    private final Queue<Runnable> afterLostCommit = new ArrayDeque<>();
    private long numbers;
    private int maxRecords = Integer.MAX_VALUE;
    private boolean stalled;
    private volatile boolean unsupported;

    /** The kinds of requests. */
    public enum Call {
        INIT,
        ADD_OFFSETS,
        COMMIT,
        ABORT
    }

    private record Value(String topic, String text) {}

    private static final class Owner {
        private TransactionRef current = TransactionRef.getDefaultInstance();
        /** The transaction that the coordinator aborted on its own. */
        private TransactionRef timedOut = TransactionRef.getDefaultInstance();

        private @Nullable EndTransactionRequest lastEnd;
        /** By partition and base offset, so that a resent batch counts once. */
        private final Map<String, List<Value>> batches = new LinkedHashMap<>();

        private final List<CommitOffsetsRequest> offsets = new ArrayList<>();
    }

    FakeTransactions(FakeCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the values of a topic's committed records, in the order of their transactions. */
    public synchronized List<String> committed(String topic) {
        return committed.stream()
                .filter(value -> value.topic().equals(topic))
                .map(Value::text)
                .toList();
    }

    /** Returns the number of records in open transactions. */
    public synchronized int openRecords() {
        return owners.values().stream()
                .flatMap(owner -> owner.batches.values().stream())
                .mapToInt(List::size)
                .sum();
    }

    public synchronized int calls(Call call) {
        return calls.getOrDefault(call, 0);
    }

    public synchronized void refuseNext(Call call, ErrorReason reason) {
        refusals.computeIfAbsent(call, first -> new ArrayDeque<>()).add(reason);
    }

    /** The next commit takes effect, then the action runs, and the response is lost. */
    public synchronized void loseNextCommitResponse(Runnable action) {
        afterLostCommit.add(action);
    }

    /** The next commit with an offset of this topic times out, and the topic is deleted before the retry. */
    public synchronized void deleteDuringCommit(String topic, boolean takesEffect) {
        deletions.put(topic, takesEffect);
    }

    public synchronized boolean hasDeletedTopic() {
        return deletions.isEmpty();
    }

    /** While this is on, commits and aborts fail with OVERLOADED. */
    public synchronized void stall(boolean on) {
        stalled = on;
    }

    /** A commit with more records finds its transaction timed out. */
    public synchronized void timeOutAbove(int records) {
        maxRecords = records;
    }

    /** Makes the brokers respond like a release without transactions. */
    public void removeSupport() {
        unsupported = true;
    }

    boolean isUnsupported() {
        return unsupported;
    }

    /** Aborts all transactions, as their timeout would. */
    public synchronized void timeOut() {
        for (Owner owner : owners.values()) {
            owner.timedOut = owner.current;
            advance(owner);
        }
    }

    public synchronized void expireIds() {
        owners.clear();
    }

    /** Initializes every id again, as other producers would. */
    public synchronized void fence() {
        owners.values().forEach(this::advance);
    }

    private TransactionRef advance(Owner owner) {
        owner.batches.clear();
        owner.offsets.clear();
        owner.lastEnd = null;
        owner.current = owner.current.toBuilder()
                .setProducerEpoch(owner.current.getProducerEpoch() + 1)
                .setNumber(++numbers)
                .build();
        return owner.current;
    }

    private void receive(Call call) throws Refused {
        calls.merge(call, 1, Integer::sum);
        if (stalled && (call == Call.COMMIT || call == Call.ABORT)) {
            throw new Refused(ErrorReason.ERROR_REASON_OVERLOADED, "stalled by the test");
        }
        ErrorReason reason = refusals.getOrDefault(call, new ArrayDeque<>()).poll();
        if (reason != null) {
            throw new Refused(reason, "refused by the test");
        }
    }

    synchronized TransactionRef init(InitTransactionsRequest request) throws Refused {
        receive(Call.INIT);
        Owner owner = owners.get(nameOf(request.getOwner()));
        if (request.hasPrevious()) {
            if (owner == null) {
                throw new Refused(ErrorReason.ERROR_REASON_TRANSACTION_NOT_FOUND, "the id has expired");
            }
            if (!request.getPrevious().equals(owner.current)
                    && !request.getPrevious().equals(owner.timedOut)) {
                throw new Refused(ErrorReason.ERROR_REASON_PRODUCER_FENCED, "another producer has the id");
            }
        }
        if (owner == null) {
            owner = new Owner();
            owner.current = TransactionRef.newBuilder()
                    .setProducerId(cluster.nextProducerId())
                    .build();
            owners.put(nameOf(request.getOwner()), owner);
        }
        owner.timedOut = TransactionRef.getDefaultInstance();
        return advance(owner);
    }

    private static String nameOf(TransactionOwner owner) {
        return owner.hasMember() ? "member " + owner.getMember().getMemberId() : owner.getTransactionalId();
    }

    private Owner ownerOf(long producerId) throws Refused {
        return owners.values().stream()
                .filter(owner -> owner.current.getProducerId() == producerId)
                .findAny()
                .orElseThrow(() -> new Refused(ErrorReason.ERROR_REASON_TRANSACTION_NOT_FOUND, "the id has expired"));
    }

    private Owner requireCurrent(TransactionRef transaction) throws Refused {
        Owner owner = ownerOf(transaction.getProducerId());
        if (transaction.equals(owner.timedOut)) {
            throw new Refused(ErrorReason.ERROR_REASON_TRANSACTION_ABORTED, "the transaction timed out");
        }
        if (!transaction.equals(owner.current)) {
            throw new Refused(ErrorReason.ERROR_REASON_PRODUCER_FENCED, "another producer has the id");
        }
        return owner;
    }

    /** Stores a transactional batch, and returns its base offset. */
    synchronized long append(String topic, FakePartition partition, byte[] batch, int partitionCount) throws Refused {
        ByteBuffer header = ByteBuffer.wrap(batch);
        Owner owner = requireCurrent(TransactionRef.newBuilder()
                .setProducerId(header.getLong(60))
                .setProducerEpoch(header.getInt(68))
                .setNumber(header.getLong(80))
                .build());
        long base = partition.appendTransactional(batch, partitionCount);
        owner.batches.put(
                partition.name() + "@" + base,
                partition.valuesOf(batch).stream()
                        .map(text -> new Value(topic, text))
                        .toList());
        return base;
    }

    synchronized void addOffsets(AddOffsetsRequest request) throws Refused {
        receive(Call.ADD_OFFSETS);
        CommitOffsetsRequest offsets = request.getOffsets();
        Owner owner = requireCurrent(request.getTransaction());
        cluster.group().check(offsets.getMemberId(), offsets.getMemberEpoch(), offsets.getOffsetsList());
        owner.offsets.add(offsets);
    }

    synchronized TransactionRef end(EndTransactionRequest request) throws Refused {
        receive(request.getCommit() ? Call.COMMIT : Call.ABORT);
        // A broker checks the topics before it recognizes a repeated request.
        for (var offset : request.getOffsetsList()) {
            String topic = cluster.topic("", offset.getTopicId()).name();
            Boolean takesEffect = deletions.remove(topic);
            if (takesEffect != null) {
                if (takesEffect) {
                    end(request);
                }
                cluster.deleteTopic(topic);
                throw new Refused(ErrorReason.ERROR_REASON_TIMED_OUT, "timed out by the test");
            }
        }
        Owner owner = ownerOf(request.getTransaction().getProducerId());
        if (request.equals(owner.lastEnd)) {
            return owner.current;
        }
        if (request.getCommit() && openRecords() > maxRecords) {
            timeOut();
        }
        requireCurrent(request.getTransaction());
        if (request.getCommit()) {
            if (request.getOwner().hasMember()) {
                cluster.group()
                        .commit(
                                request.getOwner().getMember().getMemberId(),
                                request.getMemberEpoch(),
                                request.getOffsetsList());
            }
            for (CommitOffsetsRequest offsets : owner.offsets) {
                cluster.group().store(offsets.getOffsetsList());
            }
            owner.batches.values().forEach(committed::addAll);
        }
        TransactionRef next = advance(owner);
        owner.lastEnd = request;
        if (request.getCommit() && !afterLostCommit.isEmpty()) {
            afterLostCommit.remove().run();
            throw new Refused(ErrorReason.ERROR_REASON_TIMED_OUT, "the response was lost by the test");
        }
        return next;
    }
}
