package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.fetch.OffsetLookup;
import io.thalweg.broker.runtime.access.LoadPending;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.ListOffsetsRequest;
import io.thalweg.proto.v1.ListOffsetsResponse;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import thalweg.shaded.kafka.common.message.ListOffsetsRequestData;
import thalweg.shaded.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import thalweg.shaded.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import thalweg.shaded.kafka.common.message.ListOffsetsResponseData;
import thalweg.shaded.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import thalweg.shaded.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Handles ListOffsets, on a reader thread. The beginning is the log start, so it never passes a position that can be
 * fetched. The end omits trailing control batches, so that a consumer of all records has no lag. For
 * {@code read_committed}, the end is at most the last stable offset.
 */
final class ListOffsetsApi implements ApiTable.Handler<ListOffsetsRequestData> {

    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long MAX_TIMESTAMP = -3;
    private static final long EARLIEST_LOCAL = -4;
    private static final long LATEST_TIERED = -5;
    private static final long EARLIEST_PENDING_UPLOAD = -6;
    /** The first version with each of the timestamps of tiered storage. */
    private static final Map<Long, Integer> TIERED_VERSIONS =
            Map.of(EARLIEST_LOCAL, 8, LATEST_TIERED, 9, EARLIEST_PENDING_UPLOAD, 11);

    private static final int FIRST_VERSION_WITH_EPOCH = 4;
    private static final int FIRST_VERSION_WITH_NOT_AVAILABLE = 5;
    /** One request keeps a reader thread no longer. */
    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final KafkaParts parts;
    private final LedPartitions led;

    /** An offset, with the create time of its record if that was asked for. */
    private record Found(long offset, long timeMillis) {
        static final Found NOTHING = new Found(-1, -1);
    }

    /** The search in one partition. It keeps its progress while it waits for object storage. */
    private final class Search {
        final OffsetLookup lookup = new OffsetLookup(parts.partitions(), parts.hints());
        final ReadMode mode;
        final long deadlineNanos;
        Found latest = Found.NOTHING;
        long tooLate = Long.MAX_VALUE;
        long step = 1;

        Search(ReadMode mode, long deadlineNanos) {
            this.mode = mode;
            this.deadlineNanos = deadlineNanos;
        }
    }

    ListOffsetsApi(KafkaParts parts) {
        this.parts = parts;
        this.led = new LedPartitions(parts);
    }

    @Override
    public CompletableFuture<ListOffsetsResponseData> answer(ListOffsetsRequestData request, KafkaCall call) {
        long deadlineNanos = parts.nanos().getAsLong() + LONGEST_NANOS;
        return CompletableFuture.supplyAsync(() -> searchAll(request, call, deadlineNanos), parts.readers())
                .thenCompose(response -> response);
    }

    /** The partitions that need object storage or the lease wait for it concurrently. */
    private CompletableFuture<ListOffsetsResponseData> searchAll(
            ListOffsetsRequestData request, KafkaCall call, long deadlineNanos) {
        var response = CompletableFuture.completedFuture(new ListOffsetsResponseData());
        for (ListOffsetsTopic topic : request.topics()) {
            var answers = new ListOffsetsTopicResponse().setName(topic.name());
            response = response.thenApply(all -> {
                all.topics().add(answers);
                return all;
            });
            for (ListOffsetsPartition partition : topic.partitions()) {
                Search search = new Search(Isolation.mode(request.isolationLevel()), deadlineNanos);
                var found = LoadPending.run(() -> answer(topic.name(), partition, call, search), parts.readers());
                response = response.thenCombine(found, (all, answer) -> {
                    answers.partitions().add(answer);
                    return all;
                });
            }
        }
        return response;
    }

    private ListOffsetsPartitionResponse answer(
            String name, ListOffsetsPartition wanted, KafkaCall call, Search search) {
        var answer = new ListOffsetsPartitionResponse().setPartitionIndex(wanted.partitionIndex());
        try {
            requireTime(search.deadlineNanos);
            if (call.version() < firstVersionWith(wanted.timestamp())) {
                throw new LedPartitions.Refused(Errors.UNSUPPORTED_VERSION);
            }
            Topic topic = led.topic(call.caller(), Operation.DESCRIBE, name);
            PartitionPositions positions = led.positions(topic, wanted.partitionIndex(), wanted.currentLeaderEpoch());
            boolean resets = MissedStarts.of(call.connection()).onListOffsets(positions.partition())
                    && wanted.timestamp() == LATEST;
            Found found = find(positions, resets ? EARLIEST : wanted.timestamp(), search);
            if ((wanted.timestamp() == LATEST || wanted.timestamp() == EARLIEST)
                    && !topic.growth().splits().isEmpty()) {
                String clientId = call.caller().client().clientId();
                found = new Found(
                        parts.groups()
                                .handOvers()
                                .answer(positions.partition(), clientId, positions.earliest(), found.offset()),
                        -1);
            }
            if (call.isOld() && found.offset() < 0) {
                // In version 0, a time after the last record stands for the end.
                found = find(positions, LATEST, search);
            }
            if (call.version() >= FIRST_VERSION_WITH_EPOCH && found.offset() >= 0) {
                // Consumers commit this epoch with the offset, and a Thalweg client that resumes there validates it.
                OptionalLong epoch = parts.partitions().epochBefore(positions.partition(), found.offset());
                boolean followsTiered = found.offset() > positions.logStart()
                        && found.offset()
                                <= parts.partitions()
                                        .localStart(positions.partition())
                                        .orElse(0);
                if (epoch.isPresent() || !followsTiered) {
                    answer.setLeaderEpoch(KafkaIds.leaderEpoch(epoch.orElse(positions.leaderEpoch())));
                }
            }
            return answer.setOffset(found.offset()).setTimestamp(found.timeMillis());
        } catch (LedPartitions.Refused e) {
            boolean unknownToClient =
                    e.error() == Errors.OFFSET_NOT_AVAILABLE && call.version() < FIRST_VERSION_WITH_NOT_AVAILABLE;
            return answer.setErrorCode((unknownToClient ? Errors.LEADER_NOT_AVAILABLE : e.error()).code());
        }
    }

    private static int firstVersionWith(long timestamp) {
        return timestamp >= MAX_TIMESTAMP ? 0 : TIERED_VERSIONS.getOrDefault(timestamp, Integer.MAX_VALUE);
    }

    private void requireTime(long deadlineNanos) throws LedPartitions.Refused {
        if (parts.nanos().getAsLong() - deadlineNanos > 0) {
            throw new LedPartitions.Refused(Errors.REQUEST_TIMED_OUT);
        }
    }

    private Found find(PartitionPositions positions, long timestamp, Search search) throws LedPartitions.Refused {
        PartitionId partition = positions.partition();
        if (timestamp == EARLIEST) {
            return new Found(positions.earliest(), -1);
        }
        if (timestamp == EARLIEST_LOCAL) {
            return new Found(
                    Math.max(
                            positions.earliest(),
                            parts.partitions().localStart(partition).orElse(0)),
                    -1);
        }
        if (timestamp == LATEST_TIERED || timestamp == EARLIEST_PENDING_UPLOAD) {
            TierRoot tier = parts.partitions().tier(partition);
            return tier.isEmpty()
                    ? Found.NOTHING
                    : new Found(tier.endOffset() - (timestamp == LATEST_TIERED ? 1 : 0), -1);
        }
        // The end that a new or a deposed leader knows may lie below one that clients were told.
        if (!positions.epochCommitted() || !LoadPending.checkLease(positions, parts.partitions())) {
            throw new LedPartitions.Refused(Errors.OFFSET_NOT_AVAILABLE);
        }
        if (timestamp == LATEST) {
            return new Found(Isolation.end(positions, search.mode), -1);
        }
        return timestamp == MAX_TIMESTAMP ? withLatestTime(partition, search) : firstFrom(partition, timestamp, search);
    }

    /** No index has it, so the time is searched for: in doubling steps, then by halves. */
    private Found withLatestTime(PartitionId partition, Search search) throws LedPartitions.Refused {
        if (search.latest.offset() < 0) {
            search.latest = firstFrom(partition, 0, search);
        }
        while (search.latest.offset() >= 0 && search.tooLate - search.latest.timeMillis() > 1) {
            requireTime(search.deadlineNanos);
            long known = search.latest.timeMillis();
            long time = known + Math.min(search.step, (search.tooLate - known) / 2);
            Found later = firstFrom(partition, time, search);
            if (later.offset() < 0) {
                search.tooLate = time;
            } else {
                search.latest = later;
                search.step = Math.min(search.step, Long.MAX_VALUE / 2) * 2;
            }
        }
        return search.latest;
    }

    private Found firstFrom(PartitionId partition, long timeMillis, Search search) throws LedPartitions.Refused {
        try {
            ListOffsetsResponse found = search.lookup.answer(
                    partition,
                    ListOffsetsRequest.newBuilder()
                            .setTimeMillis(timeMillis)
                            .setReadUncommitted(!search.mode.committed())
                            .build());
            return found.getTimeMillis() < timeMillis
                    ? Found.NOTHING
                    : new Found(found.getOffset(), found.getTimeMillis());
        } catch (RejectedException e) {
            throw led.refused(e.failure());
        }
    }
}
