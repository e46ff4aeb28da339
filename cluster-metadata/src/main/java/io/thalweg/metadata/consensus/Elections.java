package io.thalweg.metadata.consensus;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the vote requests that one Raft server sends and receives. A vote counts only when it is durable, and an
 * election takes as long as the disks need for that:
 *
 * <ul>
 *   <li>A candidate repeats its request in the same term, until it has a response or has probably lost.
 *   <li>A candidate syncs its own vote meanwhile, so that it can send heartbeats as soon as it has won.
 *   <li>A voter that is syncing a vote neither requests nor grants pre-votes, which would start the next term.
 * </ul>
 *
 * <p>These rules only delay, repeat or reject messages, so safety does not depend on their timing. Thread-safe.
 */
final class Elections implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Elections.class);
    private static final long POLL_MILLIS = 10;
    private static final long RETRY_MILLIS = 200;

    /** After a rejection, the remaining voters get this multiple of the time that the candidate's own vote took. */
    private static final int SPLIT_VOTE_FACTOR = 3;

    /** The number of election timeouts for which a leader that resigned leaves the election to the others. */
    private static final int ABSTAINED_ELECTIONS = 4;

    private final VoteCopy votes;
    private final long timeoutMillis;
    private final ElectionSlack slack;
    private final LongSupplier nanoTime;
    private final AtomicInteger syncing = new AtomicInteger();
    private final AtomicLong busyUntilMillis = new AtomicLong(Long.MIN_VALUE);
    private final AtomicLong slowestVoteMillis = new AtomicLong();
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "metadata-vote");
        thread.setDaemon(true);
        return thread;
    });
    private volatile RaftServer.@Nullable Division division;
    private volatile @Nullable CandidateTimeout candidateTimeout;
    private volatile long abstainUntilMillis = Long.MIN_VALUE;
    private volatile long candidacyEndMillis = Long.MIN_VALUE;
    private volatile long rejectedTerm = -1;

    @GuardedBy("this")
    private @Nullable Candidacy candidacy;

    /** This voter's election in one term. {@code ownVote} completes with the milliseconds that its sync took. */
    private record Candidacy(long term, long startMillis, CompletableFuture<Long> ownVote) {}

    Elections(VoteCopy votes, ConsensusSettings.Timing timing, ElectionSlack slack, LongSupplier nanoTime) {
        this.slack = slack;
        this.votes = votes;
        this.timeoutMillis = timing.electionMax().toMillis();
        this.nanoTime = nanoTime;
    }

    /** Must be called before the server starts. */
    void attach(RaftServer.Division server) {
        division = server;
        candidateTimeout = CandidateTimeout.install(server, slack);
    }

    ElectionSlack slack() {
        return slack;
    }

    /** Keeps this voter from starting the next election. */
    void abstain() {
        abstainUntilMillis = nowMillis() + ABSTAINED_ELECTIONS * timeoutMillis;
    }

    /** How long the slowest vote of this voter's last election took; the maximum while a vote is being synced. */
    long slowestVoteMillis() {
        return Math.min(
                syncing.get() > 0 ? Long.MAX_VALUE : slowestVoteMillis.get(), CandidateTimeout.EXTENSION_MILLIS);
    }

    /** Makes the recorded vote durable, and returns the milliseconds that this took. */
    long syncVote() {
        long start = nowMillis();
        syncing.incrementAndGet();
        try {
            votes.update();
            long took = nowMillis() - start;
            slowestVoteMillis.accumulateAndGet(took, Math::max);
            // The other disks may be a little slower, and the winner's first heartbeat must still arrive.
            busyUntilMillis.accumulateAndGet(nowMillis() + Math.min(took, 2 * timeoutMillis), Math::max);
            return took;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot sync the vote of this voter", e);
        } finally {
            syncing.decrementAndGet();
        }
    }

    /** Protects the term of a follower that did not vote in it with a checksum too. Does not block. */
    void copyTermLater() {
        try {
            threads.execute(() -> {
                try {
                    votes.update();
                } catch (IOException e) {
                    LOG.warn("Could not copy the Raft term; retrying at the next election", e);
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("closed: skipping the copy of the term", e);
        }
    }

    /** Responds to another voter's request. */
    RequestVoteReplyProto receive(RequestVoteRequestProto request) throws IOException {
        RaftServer server = division().getRaftServer();
        if (request.getPreVote()) {
            boolean electing = division().getInfo().getLeaderId() == null && (isBusy() || isWritingOwnVote());
            return electing ? rejection(request) : server.requestVote(request);
        }
        syncing.incrementAndGet();
        try {
            RequestVoteReplyProto reply = server.requestVote(request);
            if (reply.getServerReply().getSuccess()) {
                syncVote();
            }
            return reply;
        } finally {
            syncing.decrementAndGet();
        }
    }

    private boolean isBusy() {
        return syncing.get() > 0 || nowMillis() < busyUntilMillis.get();
    }

    /** Reads no file. The time limit covers a write that failed, after which Ratis stays a candidate. */
    private boolean isWritingOwnVote() throws IOException {
        DivisionInfo info = division().getInfo();
        return info.isCandidate()
                && nowMillis() < candidacyEndMillis
                && info.getCurrentTerm()
                        > division()
                                .getRaftStorage()
                                .getMetadataFile()
                                .getMetadata()
                                .getTerm();
    }

    private static RequestVoteReplyProto rejection(RequestVoteRequestProto request) {
        RaftRpcRequestProto header = request.getServerRequest();
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(header.getRequestorId())
                        .setReplyId(header.getReplyId())
                        .setRaftGroupId(header.getRaftGroupId())
                        .setCallId(header.getCallId())
                        .setSuccess(false))
                .setTerm(request.getCandidateTerm())
                .build();
    }

    /** Sends this candidate's request with {@code call}. Ratis interrupts the thread when the election has ended. */
    RequestVoteReplyProto send(RequestVoteRequestProto request, Callable<RequestVoteReplyProto> call)
            throws IOException {
        long term = request.getCandidateTerm();
        try {
            return request.getPreVote() ? requestPreVote(term, call) : requestVote(candidacy(term), call);
        } catch (ExecutionException e) {
            throw new IOException("the vote request failed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the election has ended");
        }
    }

    private RequestVoteReplyProto requestPreVote(long term, Callable<RequestVoteReplyProto> call)
            throws IOException, ExecutionException, InterruptedException {
        long start = nowMillis();
        if (isBusy() || start < abstainUntilMillis) {
            throw new IOException("this voter has just voted or resigned");
        }
        RequestVoteReplyProto reply =
                attempt(call, () -> isCandidateIn(term) && nowMillis() - start < timeoutMillis + slack.millis());
        if (reply.getServerReply().getSuccess()) {
            candidacyEndMillis = nowMillis() + CandidateTimeout.EXTENSION_MILLIS;
            Objects.requireNonNull(candidateTimeout).endStartup();
        }
        return reply;
    }

    private synchronized Candidacy candidacy(long term) {
        if (candidacy == null || candidacy.term() < term) {
            slowestVoteMillis.set(0);
            // The winner syncs again before it appends, and a failure is fatal there.
            CompletableFuture<Long> ownVote =
                    CompletableFuture.supplyAsync(this::syncVote, threads).exceptionally(failure -> 0L);
            candidacy = new Candidacy(term, nowMillis(), ownVote);
        }
        return candidacy;
    }

    private RequestVoteReplyProto requestVote(Candidacy own, Callable<RequestVoteReplyProto> call)
            throws IOException, ExecutionException, InterruptedException {
        RequestVoteReplyProto reply = null;
        while (reply == null) {
            try {
                reply = attempt(call, () -> mayWin(own));
            } catch (ExecutionException e) {
                Future<Boolean> backoff =
                        new CompletableFuture<Boolean>().completeOnTimeout(true, RETRY_MILLIS, TimeUnit.MILLISECONDS);
                boolean timedOut = Status.fromThrowable(e).getCode() == Status.Code.DEADLINE_EXCEEDED;
                await(backoff, () -> mayWin(own) && (timedOut || rejectedTerm != own.term()));
            }
        }
        if (reply.getServerReply().getSuccess()) {
            slowestVoteMillis.accumulateAndGet(nowMillis() - own.startMillis(), Math::max);
            await(own.ownVote(), () -> isCandidateIn(own.term()));
        } else {
            rejectedTerm = own.term();
        }
        return reply;
    }

    private boolean mayWin(Candidacy own) {
        long elapsed = nowMillis() - own.startMillis();
        long limit = timeoutMillis / 2 + SPLIT_VOTE_FACTOR * own.ownVote().getNow(elapsed);
        return isCandidateIn(own.term()) && (rejectedTerm != own.term() || elapsed < limit);
    }

    /** Ratis responds to a new leader only after the requests of its own election have returned. */
    private boolean isCandidateIn(long term) {
        DivisionInfo info = division().getInfo();
        return info.isAlive() && info.isCandidate() && info.getCurrentTerm() == term;
    }

    private RequestVoteReplyProto attempt(Callable<RequestVoteReplyProto> call, BooleanSupplier needed)
            throws IOException, ExecutionException, InterruptedException {
        Future<RequestVoteReplyProto> reply = threads.submit(call);
        try {
            return await(reply, needed);
        } finally {
            reply.cancel(true);
        }
    }

    private static <T> T await(Future<T> future, BooleanSupplier needed)
            throws IOException, ExecutionException, InterruptedException {
        while (true) {
            try {
                return future.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (!needed.getAsBoolean()) {
                    throw new IOException("stopped waiting for the vote", e);
                }
            }
        }
    }

    private RaftServer.Division division() {
        return Objects.requireNonNull(division);
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }

    /** Waits for a running sync, because the caller may move the directory next. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            threads.awaitTermination(ServerEnd.LONGEST_CLOSE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
