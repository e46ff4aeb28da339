package io.thalweg.broker.rpc.produce;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.AnswerQueue;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.authorization.TopicCheck;
import io.thalweg.broker.security.quota.Direction;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.ProduceResponse;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * One producer's stream. The stream reads the next request only while the number and size of unacknowledged batches are
 * within the limits (for this stream and for all producers), the client is reading its responses, and the user's quota
 * allows it. Otherwise, flow control applies backpressure to the client. Requests arrive on one thread at a time;
 * results arrive on any thread.
 */
final class ProduceStream implements StreamObserver<ProduceCall> {

    /** Four times what the Java client sends to one partition, so that a stalled partition does not stop the others. */
    private static final long MAX_BYTES_IN_FLIGHT = 16L << 20;

    private static final int ANSWER_BYTES = 256 << 10;

    /** Requests that are read before the first is answered. */
    static final int REQUESTS_READ_AHEAD = 8;

    private final ServerCallStreamObserver<ProduceResponse> client;
    private final Appender appender;
    private final AppendBudget budget;
    private final AnswerQueue<ProduceResponse> queue;
    private final OrderedAnswers answers;
    private final TopicCheck rights;
    private final PacedReads reads;
    private final AtomicInteger owed = new AtomicInteger();
    private final Runnable readAgain = this::readAgain;

    ProduceStream(
            ServerCallStreamObserver<ProduceResponse> client, Appender appender, AppendBudget budget, Caller caller) {
        this.client = client;
        this.appender = appender;
        this.budget = budget;
        this.queue = new AnswerQueue<>(client);
        this.answers = new OrderedAnswers(MAX_BYTES_IN_FLIGHT, queue::put);
        this.rights = new TopicCheck(caller, Operation.WRITE);
        this.reads = new PacedReads(caller.throttle(Direction.PRODUCE), client::request);
        client.disableAutoRequest();
        client.setOnCancelHandler(this::end);
        client.setOnReadyThreshold(ANSWER_BYTES);
        client.setOnReadyHandler(readAgain);
        owed.set(REQUESTS_READ_AHEAD);
        readOwed();
    }

    @Override
    public void onNext(ProduceCall call) {
        int bytes = call.bytes();
        boolean withinQuota = reads.admit(bytes);
        int pauseMillis = reads.pauseMillis();
        OrderedAnswers.Slot slot = answers.open(OrderedAnswers.partition(call.request()), bytes);
        Consumer<Appender.Outcome> answering = outcome -> {
            ProduceResponse.Builder answer = outcome.failure() == null
                    ? outcome.response().toBuilder().setThrottleMillis(pauseMillis)
                    : ProduceResponse.newBuilder().setError(StatusMapper.status(outcome.failure()));
            answer.setCorrelationId(call.request().getCorrelationId());
            OrderedAnswers.Progress progress = answers.complete(slot, answer.build());
            readOn(progress.readAgain());
            queue.flush();
            if (progress.finished()) {
                queue.finish();
            }
        };
        if (withinQuota) {
            appender.append(call, rights, this, answering);
        } else {
            appender.refuseOverQuota(answering);
        }
        readOn(answers.mayReadNext() ? 1 : 0);
    }

    private void readOn(int requests) {
        owed.addAndGet(requests);
        if (client.isReady()) {
            readOwed();
        }
    }

    private void readAgain() {
        readOn(0);
    }

    private void readOwed() {
        boolean waits = owed.get() > 0 && !budget.isRoomy() && budget.whenRoomy(readAgain);
        int now = waits ? 0 : owed.getAndSet(0);
        if (now > 0) {
            reads.request(now);
        }
    }

    private void end() {
        budget.forget(readAgain);
        reads.end();
        queue.abandon();
    }

    @Override
    public void onError(Throwable cause) {
        end();
    }

    @Override
    public void onCompleted() {
        reads.end();
        if (answers.lastWasOpened()) {
            queue.finish();
        }
    }
}
