package io.thalweg.broker.kafka.share;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaConnection;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.fetch.SessionMemory;
import io.thalweg.broker.runtime.share.ShareAccess;
import io.thalweg.metadata.model.access.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.ShareAcknowledgeRequestData;
import thalweg.shaded.kafka.common.message.ShareAcknowledgeResponseData;
import thalweg.shaded.kafka.common.message.ShareFetchRequestData;
import thalweg.shaded.kafka.common.message.ShareFetchResponseData;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Handles ShareFetch and ShareAcknowledge, the requests of a share session. Thread-safe. */
final class SessionRequests {

    private static final byte BATCH_OPTIMIZED = 0;
    private static final byte RECORD_LIMIT = 1;

    /** Clients repeat a request immediately after SHARE_SESSION_LIMIT_REACHED, so the response is delayed. */
    private static final int MAX_REFUSAL_DELAY_MILLIS = 1_000;

    private final KafkaParts parts;
    private final ShareAccess access;
    private final ShareSessions sessions;

    SessionRequests(KafkaParts parts, ShareAccess access, SessionMemory memory) {
        this.parts = parts;
        this.access = access;
        this.sessions = new ShareSessions(access, memory);
    }

    CompletableFuture<ShareFetchResponseData> fetch(ShareFetchRequestData request, KafkaCall call) {
        ShareSession.Member member = member(request.groupId(), request.memberId(), call);
        var readable = new ReadablePartitions(
                parts.view()::image, parts.self(), call.listenerName(), call.caller(), member.group());
        Map<NamedPartition, PartitionAcknowledgements> acknowledgements = acknowledgements(request, member);
        int epoch = request.shareSessionEpoch();
        boolean opens = epoch == ShareSession.INITIAL_EPOCH;
        if (opens && !acknowledgements.isEmpty()) {
            throw Errors.INVALID_REQUEST.exception("The first request of a share session cannot acknowledge records.");
        }
        String user = call.caller().actor().user();
        ShareSession session =
                opens ? sessions.open(slot(call.connection()), member, user) : sessions.resume(member, user, epoch);
        List<NamedPartition> named = named(request);
        boolean changes =
                opens || !named.isEmpty() || !request.forgottenTopicsData().isEmpty();
        if (changes && !sessions.update(session, named, forgotten(request), readable::exists)) {
            return refuseSession(request);
        }
        // After the session has moved on, because clients count a request that fails for any other reason.
        validate(request);
        var acknowledged = acknowledge(session, epoch, acknowledgements, readable);
        var fetched = epoch == ShareSession.FINAL_EPOCH || request.maxRecords() <= 0
                ? CompletableFuture.completedFuture(PendingShareFetch.Result.EMPTY)
                : acquire(request, call, session, readable);
        return fetched.thenCombine(
                acknowledged,
                (records, results) -> ShareResponses.ofFetch(opens ? named : List.of(), records, results, readable)
                        .setAcquisitionLockTimeoutMs(session.lockMillis()));
    }

    CompletableFuture<ShareAcknowledgeResponseData> acknowledge(ShareAcknowledgeRequestData request, KafkaCall call) {
        ShareSession.Member member = member(request.groupId(), request.memberId(), call);
        var readable = new ReadablePartitions(
                parts.view()::image, parts.self(), call.listenerName(), call.caller(), member.group());
        int epoch = request.shareSessionEpoch();
        if (epoch == ShareSession.INITIAL_EPOCH) {
            throw Errors.INVALID_SHARE_SESSION_EPOCH.exception("Only ShareFetch can open a share session.");
        }
        ShareSession session = sessions.resume(member, call.caller().actor().user(), epoch);
        return acknowledge(session, epoch, acknowledgements(request, member), readable)
                .thenApply(results -> ShareResponses.ofAcknowledge(results, readable)
                        .setAcquisitionLockTimeoutMs(session.lockMillis()));
    }

    private ShareSession.Member member(@Nullable String groupName, @Nullable String id, KafkaCall call) {
        if (groupName == null) {
            throw Errors.INVALID_REQUEST.exception("The request names no group.");
        }
        GroupId group = ShareCalls.require(call.caller(), Operation.READ, groupName);
        return new ShareSession.Member(group, ShareGroupHeartbeat.memberId(id));
    }

    private ShareSessions.Slot slot(KafkaConnection connection) {
        return connection.state(ShareSessions.Slot.class, () -> {
            var slot = new ShareSessions.Slot();
            connection.onClose(() -> sessions.onConnectionClosed(slot));
            return slot;
        });
    }

    private static void validate(ShareFetchRequestData request) {
        if (request.shareAcquireMode() != BATCH_OPTIMIZED && request.shareAcquireMode() != RECORD_LIMIT) {
            throw Errors.INVALID_REQUEST.exception("Unknown acquire mode " + request.shareAcquireMode() + ".");
        }
        if (request.isRenewAck()
                && (request.maxRecords() | request.maxBytes() | request.minBytes() | request.maxWaitMs()) != 0) {
            throw Errors.INVALID_REQUEST.exception("A ShareFetch that renews locks must have limits and a wait of 0.");
        }
    }

    private CompletableFuture<ShareFetchResponseData> refuseSession(ShareFetchRequestData request) {
        var response = new ShareFetchResponseData()
                .setErrorCode(Errors.SHARE_SESSION_LIMIT_REACHED.code())
                .setErrorMessage("The session has too many partitions, or this broker has too many share sessions.");
        var delayed = new CompletableFuture<ShareFetchResponseData>();
        parts.timer()
                .schedule(
                        () -> delayed.complete(response),
                        Math.min(request.maxWaitMs(), MAX_REFUSAL_DELAY_MILLIS),
                        TimeUnit.MILLISECONDS);
        return delayed;
    }

    private CompletableFuture<PendingShareFetch.Result> acquire(
            ShareFetchRequestData request, KafkaCall call, ShareSession session, ReadablePartitions readable) {
        boolean strict = request.shareAcquireMode() == RECORD_LIMIT;
        boolean asksOneBroker = strict && parts.view().image().brokers().size() > 1;
        var limits = new PendingShareFetch.Limits(
                request.maxRecords(),
                request.maxBytes(),
                FetchWait.millis(request.maxWaitMs(), session, asksOneBroker),
                !strict);
        var pending = new PendingShareFetch(access, session, readable, limits, new ConnectionPort(parts, call));
        call.whenOver(call.connection().onClose(pending::abandon));
        return pending.start();
    }

    /** Applies the acknowledgements of a request, and then closes the session if the request is its last. */
    private CompletableFuture<Map<NamedPartition, PartitionError>> acknowledge(
            ShareSession session,
            int epoch,
            Map<NamedPartition, PartitionAcknowledgements> acknowledgements,
            ReadablePartitions readable) {
        Map<NamedPartition, CompletableFuture<PartitionError>> pending = new LinkedHashMap<>();
        acknowledgements.forEach((partition, batches) -> {
            PartitionError error = readable.check(partition);
            pending.put(
                    partition,
                    error.isNone()
                            ? batches.apply(access, session.key(partition))
                            : CompletableFuture.completedFuture(error));
            session.onAcknowledged();
        });
        var done = CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new));
        if (epoch == ShareSession.FINAL_EPOCH) {
            done = done.thenCompose(acknowledged -> sessions.close(session));
        }
        return done.thenApply(all -> {
            Map<NamedPartition, PartitionError> results = new LinkedHashMap<>();
            pending.forEach((partition, result) -> results.put(partition, result.join()));
            return results;
        });
    }

    private static Map<NamedPartition, PartitionAcknowledgements> acknowledgements(
            ShareFetchRequestData request, ShareSession.Member member) {
        Map<NamedPartition, PartitionAcknowledgements> all = new LinkedHashMap<>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                for (var batch : partition.acknowledgementBatches()) {
                    all.computeIfAbsent(
                                    new NamedPartition(topic.topicId(), partition.partitionIndex()),
                                    first -> new PartitionAcknowledgements(member.id(), request.isRenewAck()))
                            .add(batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes());
                }
            }
        }
        return all;
    }

    private static Map<NamedPartition, PartitionAcknowledgements> acknowledgements(
            ShareAcknowledgeRequestData request, ShareSession.Member member) {
        Map<NamedPartition, PartitionAcknowledgements> all = new LinkedHashMap<>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                PartitionAcknowledgements batches = all.computeIfAbsent(
                        new NamedPartition(topic.topicId(), partition.partitionIndex()),
                        first -> new PartitionAcknowledgements(member.id(), request.isRenewAck()));
                for (var batch : partition.acknowledgementBatches()) {
                    batches.add(batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes());
                }
            }
        }
        return all;
    }

    private static List<NamedPartition> named(ShareFetchRequestData request) {
        List<NamedPartition> named = new ArrayList<>();
        for (var topic : request.topics()) {
            topic.partitions().forEach(each -> named.add(new NamedPartition(topic.topicId(), each.partitionIndex())));
        }
        return named;
    }

    private static List<NamedPartition> forgotten(ShareFetchRequestData request) {
        List<NamedPartition> forgotten = new ArrayList<>();
        for (var topic : request.forgottenTopicsData()) {
            topic.partitions().forEach(index -> forgotten.add(new NamedPartition(topic.topicId(), index)));
        }
        return forgotten;
    }
}
