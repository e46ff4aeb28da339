package io.thalweg.broker.runtime.tier;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.runtime.link.Proposed;
import io.thalweg.broker.security.authentication.BackupSecret;
import io.thalweg.broker.tier.BackupWriter;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BackupState;
import io.thalweg.metadata.model.BrokerId;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One broker's turn at the continuous backup, from its claim until its writer is closed. Whatever the writer throws is
 * reported, and never reaches the broker. The public methods are for the writer, the others for the pass's thread.
 */
final class BackupTerm implements BackupWriter.Term {

    private static final Logger LOG = LoggerFactory.getLogger(BackupTerm.class);
    private static final int INTERVAL_PASSES = 40;
    private static final int RETRY_PASSES = 4;
    private static final long RENEW_MILLIS = 5_000;
    private static final int MAX_PROBLEM_CHARS = 800;

    /** Another broker may reach the bucket, but probably has the same view of the cluster. */
    private static final long BUCKET_PATIENCE_MILLIS = 6_000;

    private static final long PATIENCE_MILLIS = 60_000;
    private static final long LONG_PATIENCE_MILLIS = 3_600_000;

    private final BrokerId self;
    private final long passMillis;
    private final long patienceMillis;
    private final BackupPass.Ports ports;
    private final String secret;
    private final String name;
    private final long claimedAfter;
    private final CompletableFuture<CommandReply> claim;
    private final AtomicLong requests = new AtomicLong();
    private volatile @Nullable BackupWriter writer;
    private volatile boolean ended;
    private volatile boolean closed;
    private volatile String sweepProblem = "";
    private long succeededMillis;
    private @Nullable FutureTask<Boolean> call;
    private long callMillis;
    private long nextCallMillis = Long.MIN_VALUE;
    private long nextReportMillis = Long.MIN_VALUE;
    private long failingSinceMillis = Long.MAX_VALUE;
    private long reportedProgress;
    private String problem;

    /** @param patient whether other brokers have tried in vain, so that another would only repeat the uploads */
    BackupTerm(BrokerId self, BackupState seen, boolean patient, long passMillis, BackupPass.Ports ports) {
        this.self = self;
        this.patienceMillis = patient ? LONG_PATIENCE_MILLIS : PATIENCE_MILLIS;
        this.passMillis = passMillis;
        this.ports = ports;
        this.secret = ports.secrets().get();
        this.name = BackupSecret.term(secret);
        this.claimedAfter = seen.index();
        this.problem = seen.problem();
        this.claim = ports.metadata()
                .propose(
                        new TierChange.ClaimBackup(new BackupState.Writer(self.value(), name), claimedAfter).command());
    }

    void run(BackupState backup, long nowMillis) {
        if (!backup.writer().term().equals(name)) {
            if (backup.index() != claimedAfter
                    || claim.handle((reply, failure) -> failure != null || !reply.accepted())
                            .getNow(false)) {
                end();
            }
            return;
        }
        if (nextCallMillis == Long.MIN_VALUE) {
            problem = backup.problem();
            succeededMillis = nowMillis;
        }
        if (!ended && call != null && call.isDone()) {
            finish(call, nowMillis);
            call = null;
        }
        if (ended) {
            return;
        }
        BackupWriter open = writer;
        long progress = requests.get() + (open == null ? 0 : open.progress());
        if (nowMillis >= nextReportMillis && (call == null || progress != reportedProgress)) {
            reportedProgress = progress;
            nextReportMillis = nowMillis + RENEW_MILLIS;
            report(false);
        }
        if (call == null && nowMillis >= nextCallMillis) {
            callMillis = nowMillis;
            nextCallMillis = nowMillis + INTERVAL_PASSES * passMillis;
            call = new FutureTask<>(() -> work(backup.mode()));
            ports.executor().execute(call);
        }
    }

    /** Returns whether a disabled backup has no objects left. */
    private boolean work(BackupState.Mode mode) throws InterruptedException {
        BackupWriter open = writer;
        if (open == null) {
            LOG.info("This broker now writes the continuous backup");
            open = ports.writers().apply(secret, this);
            writer = open;
        }
        if (mode != BackupState.Mode.ON) {
            return open.expire();
        }
        open.write();
        String found;
        try {
            open.sweep();
            found = open.warning().map(BackupHealth.NEAR_LIMIT::concat).orElse("");
        } catch (RuntimeException e) {
            found = "its old objects stay in the bucket, because " + describe(e);
        }
        sweepProblem = open.defect()
                .map(text -> text.substring(0, Math.min(text.length(), MAX_PROBLEM_CHARS)))
                .orElse(found);
        return false;
    }

    private void finish(Future<Boolean> done, long nowMillis) {
        String before = problem;
        boolean resign;
        try {
            resign = done.get();
            problem = sweepProblem;
            succeededMillis = nowMillis;
            failingSinceMillis = Long.MAX_VALUE;
        } catch (ExecutionException | InterruptedException e) {
            resign = failed(Objects.requireNonNullElse(e.getCause(), e), nowMillis);
        }
        if (resign) {
            report(true);
            end();
        } else if (!problem.equals(before)) {
            nextReportMillis = nowMillis;
        }
    }

    /** Returns whether another broker should try. */
    private boolean failed(Throwable failure, long nowMillis) {
        String text = describe(failure);
        if (problem.isEmpty()) {
            LOG.warn("The continuous backup is delayed until a retry succeeds. {}", text);
        }
        problem = text;
        nextCallMillis = nowMillis + RETRY_PASSES * passMillis;
        // A call that kept its term for long has made progress, which a resignation would discard.
        failingSinceMillis =
                nowMillis - callMillis > PATIENCE_MILLIS ? nowMillis : Math.min(failingSinceMillis, callMillis);
        long investedMillis = failingSinceMillis - succeededMillis;
        long patience = failure instanceof TierFailure ? BUCKET_PATIENCE_MILLIS : patienceMillis;
        return nowMillis - failingSinceMillis
                >= Math.max(patience, investedMillis > PATIENCE_MILLIS ? investedMillis : 0);
    }

    private String describe(Throwable failure) {
        LOG.debug("The continuous backup has failed", failure);
        String text = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        return "broker " + self + " failed with: " + text.substring(0, Math.min(text.length(), MAX_PROBLEM_CHARS));
    }

    private void report(boolean last) {
        ports.metadata().propose(new TierChange.ReportBackup(name, problem, last).command());
    }

    /** Repeatable. */
    void end() {
        if (ended) {
            return;
        }
        ended = true;
        if (call != null) {
            call.cancel(true);
        }
        CompletableFuture.runAsync(() -> Optional.ofNullable(writer).ifPresent(BackupWriter::close), ports.executor())
                .whenComplete((done, failure) -> closed = true);
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public TierStore store() {
        return ports.stores().apply(() -> requireCurrent(ports.image().get()));
    }

    @Override
    public ClusterImage currentImage() {
        return requireCurrent(await(ports.currentImage().get()));
    }

    @Override
    public boolean commit(long previousSequence, BackupState.Cut next) {
        requireCurrent(ports.image().get());
        Proposed result = await(ports.metadata()
                .propose(
                        new TierChange.CommitCut(name, previousSequence, next).command(),
                        false,
                        MetadataLink.USUAL_TIMEOUT_MILLIS));
        if (result.reply() instanceof CommandReply.Rejected rejected
                && (result.duplicated() || rejected.reason() != RejectionReason.STALE_VERSION)) {
            throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "the cut may not be committed: " + rejected.message());
        }
        return result.reply().accepted();
    }

    private ClusterImage requireCurrent(ClusterImage image) {
        if (ended
                || !ports.owned().getAsBoolean()
                || !requireNonNull(image.tiering()).backup().writer().term().equals(name)) {
            throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "this broker no longer writes the continuous backup");
        }
        requests.incrementAndGet();
        return image;
    }

    private static <T> T await(CompletableFuture<T> response) {
        try {
            return response.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "the term has ended", e);
        } catch (ExecutionException e) {
            throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "the metadata leader has not responded", e);
        }
    }
}
