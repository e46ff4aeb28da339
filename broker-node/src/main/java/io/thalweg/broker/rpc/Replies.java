package io.thalweg.broker.rpc;

import io.grpc.stub.StreamObserver;
import io.thalweg.broker.runtime.link.UnansweredException;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.proto.v1.ErrorReason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

/** Turns what the metadata leader answered into values or failures, and ends calls with them. Pure. */
public final class Replies {

    private Replies() {}

    /** Returns the accepted reply, or fails as the rejection says. */
    public static CompletableFuture<CommandReply.Accepted> accepted(CommandReply reply) {
        return reply.dispatch(new CommandReply.Handler<>() {
            @Override
            public CompletableFuture<CommandReply.Accepted> accepted(CommandReply.Accepted accepted) {
                return CompletableFuture.completedFuture(accepted);
            }

            @Override
            public CompletableFuture<CommandReply.Accepted> rejected(CommandReply.Rejected rejected) {
                return CompletableFuture.failedFuture(new RejectedException(failure(rejected)));
            }

            @Override
            public CompletableFuture<CommandReply.Accepted> diverged(CommandReply.Diverged diverged) {
                return CompletableFuture.failedFuture(new RejectedException(Failure.of(
                        ErrorReason.ERROR_REASON_INTERNAL, "The metadata replicas disagree at " + diverged + ".")));
            }
        });
    }

    /** Returns the failure that a rejection of the metadata stands for. */
    public static Failure failure(CommandReply.Rejected rejected) {
        return new Failure(StatusMapper.reason(rejected.reason().name()), rejected.message(), rejected.details());
    }

    /** Ends the call with the future's outcome. */
    public static <T> void send(CompletableFuture<T> outcome, StreamObserver<T> client) {
        outcome.whenComplete((answer, problem) -> {
            if (problem != null) {
                client.onError(StatusMapper.exception(failure(problem)));
            } else {
                client.onNext(answer);
                client.onCompleted();
            }
        });
    }

    /** Returns what the client of a call that failed with this is told. */
    public static Failure failure(Throwable problem) {
        Throwable cause =
                problem instanceof CompletionException && problem.getCause() != null ? problem.getCause() : problem;
        if (cause instanceof RejectedException rejected) {
            return rejected.failure();
        }
        if (cause instanceof UnansweredException unanswered) {
            return failure(unanswered.refusal());
        }
        if (cause instanceof TimeoutException) {
            return Failure.of(
                    ErrorReason.ERROR_REASON_TIMED_OUT, "The request timed out before its outcome was known.");
        }
        return Failure.of(ErrorReason.ERROR_REASON_INTERNAL, cause.toString());
    }
}
