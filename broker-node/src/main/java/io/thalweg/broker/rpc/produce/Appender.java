package io.thalweg.broker.rpc.produce;

import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RefusalMapper;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.TopicCheck;
import io.thalweg.broker.runtime.access.AppendListener;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ProduceResponse;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Checks a request, hands it to the runtime, and turns the outcome into what a client is told. Thread-safe. */
public final class Appender {

    /**
     * What became of a request.
     *
     * @param response the good answer, without correlation id; meaningless with a failure
     * @param failure why not, null when it went well
     */
    public record Outcome(
            ProduceResponse response, @Nullable Failure failure) {}

    private final ProduceParts parts;
    private final BatchIntake intake;
    private final LongSupplier nanos;

    Appender(ProduceParts parts, BatchIntake intake, LongSupplier nanos) {
        this.parts = parts;
        this.intake = intake;
        this.nanos = nanos;
    }

    /**
     * @param wallMillis the wall clock, for create times of plain records
     * @param nanos a monotonic clock, for latencies
     */
    public static Appender of(ProduceParts parts, LongSupplier wallMillis, LongSupplier nanos) {
        return new Appender(parts, new BatchIntake(parts.view(), wallMillis), nanos);
    }

    /** Calls {@code answer} once, now or later, on a thread that must not be blocked. */
    void append(ProduceCall call, TopicCheck rights, Consumer<Outcome> answer) {
        AppendRequest request;
        try {
            rights.require(call.request().getTopicId(), call.request().getTopic());
            request = intake.read(call);
        } catch (RejectedException e) {
            refuse(e.failure(), answer);
            return;
        }
        append(request, answer);
    }

    /** As the other, for a request that is checked. */
    public void append(AppendRequest request, Consumer<Outcome> answer) {
        if (parts.budget().take(request.batch().length())) {
            parts.partitions().append(request, new Completion(request, answer, nanos.getAsLong()));
        } else {
            refuse(overloaded(), answer);
        }
    }

    /** Answers for a batch that is over its user's quota and cannot wait. */
    void refuseOverQuota(Consumer<Outcome> answer) {
        refuse(
                new Failure(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "The user's quota is exceeded by too much to delay this batch; send it again later.",
                        Map.of("quota", "produce")),
                answer);
    }

    private Failure overloaded() {
        return Failure.of(
                ErrorReason.ERROR_REASON_OVERLOADED,
                "The memory limit of " + parts.budget().mostBytes()
                        + " bytes for pending batches of all producers is reached.");
    }

    private void refuse(Failure failure, Consumer<Outcome> answer) {
        parts.listener().onError(failure.reason());
        answer.accept(new Outcome(ProduceResponse.getDefaultInstance(), failure));
    }

    private final class Completion implements AppendListener {

        private final AppendRequest request;
        private final Consumer<Outcome> answer;
        private final long startNanos;

        Completion(AppendRequest request, Consumer<Outcome> answer, long startNanos) {
            this.request = request;
            this.answer = answer;
            this.startNanos = startNanos;
        }

        @Override
        public void appended(Appended outcome) {
            parts.budget().giveBack(request.batch().length());
            parts.listener()
                    .onAppended(
                            request.partition().topic(),
                            request.batch().recordCount(),
                            request.batch().length(),
                            nanos.getAsLong() - startNanos);
            answer.accept(new Outcome(
                    ProduceResponse.newBuilder()
                            .setBaseOffset(outcome.baseOffset())
                            .setLeaderEpoch(outcome.leaderEpoch())
                            .setAppendTimeMillis(outcome.appendTimeMillis())
                            .setDuplicate(outcome.duplicate())
                            .build(),
                    null));
        }

        @Override
        public void refused(Refusal refusal) {
            parts.budget().giveBack(request.batch().length());
            refuse(RefusalMapper.failure(refusal, request.partition(), parts.hints()), answer);
        }
    }
}
