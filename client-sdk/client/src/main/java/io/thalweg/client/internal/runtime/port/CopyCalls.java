package io.thalweg.client.internal.runtime.port;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.OffsetRun;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Single calls by which a cluster is copied. */
public interface CopyCalls {

    /**
     * One call of an import.
     *
     * @param user whose entry or token it creates; empty for rules and quotas
     * @param expiresMillis from when on it is of no use; 0 for never
     * @param call answers with the index of the change
     */
    record ImportStep(String user, long expiresMillis, Function<BrokerAddress, CompletableFuture<Long>> call) {}

    /** @param transactionNumbers one for each batch, or none if all are 0 */
    record Fetched(
            ByteBuffer batches,
            List<Long> transactionNumbers,
            long compactedEnd,
            long expiredEnd,
            List<Long> undecidedOffsets) {}

    /** @param withOpen whether to continue past the last stable offset */
    CompletableFuture<Fetched> read(
            BrokerAddress leader, LogName log, long offset, long epochBefore, int maxBytes, boolean withOpen);

    /** Takes a cut, and reads all pages of its offsets. */
    CompletableFuture<ClusterCut> cut(BrokerAddress broker, Map<String, UUID> topics, CutScope scope);

    /** What a cut needs of the cluster. */
    enum CutScope {
        COMPLETE,
        AVAILABLE_LOGS,
        AVAILABLE_LOGS_ONLY
    }

    /** A fetch that may wait; tells whether it has found a batch. */
    CompletableFuture<Boolean> awaitCommit(BrokerAddress leader, LogName log, long offset, long waitMillis);

    CompletableFuture<StoredLogs.Appended> append(
            BrokerAddress leader,
            LogName log,
            long logEnd,
            UUID sourceTopicId,
            List<StoredBatch> batches,
            long fillTo,
            long fillTimeMillis);

    CompletableFuture<Long> startAtEnd(BrokerAddress leader, LogName log, long logEnd);

    CompletableFuture<Boolean> compact(BrokerAddress leader, LogName log, long logEnd);

    CompletableFuture<Optional<StoredLogs.Copied>> lastCopied(BrokerAddress leader, LogName log);

    CompletableFuture<ExportedAccess> exportAccess(BrokerAddress broker);

    /** In an order in which nobody may ever do more than in the end. */
    List<ImportStep> importSteps(ExportedAccess access);

    /** In an order in which no credential ever permits more than it does before or afterwards. */
    List<ImportStep> replaceSteps(ExportedAccess current, ExportedAccess wanted);

    /** Returns the ids of the active brokers. */
    CompletableFuture<List<Integer>> awaitMirrorFence(BrokerAddress broker);

    /** The rules that {@link #importSteps} omits, because brokers reject them. */
    List<AccessRule> skippedRules(ExportedAccess access);

    CompletableFuture<QueueState> exportQueue(BrokerAddress broker, String group, LogName log);

    CompletableFuture<Boolean> importQueue(
            BrokerAddress broker,
            String group,
            LogName log,
            QueueState state,
            List<OffsetRun> runs,
            long readPosition,
            boolean replace);

    CompletableFuture<Boolean> holdQueue(BrokerAddress broker, String group, LogName log);
}
