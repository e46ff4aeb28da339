package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.TransactionError;
import java.util.Objects;
import java.util.function.Consumer;

/** The network. It loses and delays messages; a request that its sender has given up may still arrive. */
final class Messages {
    static final EnlistResponse UNREACHABLE = new EnlistResponse.Refused(TransactionError.COORDINATOR_UNAVAILABLE, "");

    private static final long TIMEOUT_MILLIS = 300;
    private static final long MAX_DELAY_MILLIS = 12;
    static final long MAX_LATE_MILLIS = 1_200;
    private static final double[] RATES = {0, 0.005, 0.02, 0.06};

    private final SimClock clock;
    private double lossRate;
    private double lateRate;

    Messages(SimClock clock) {
        this.clock = clock;
        this.lossRate = RATES[clock.pick(RATES.length)] / 2;
        this.lateRate = RATES[clock.pick(RATES.length)];
    }

    void heal() {
        lossRate = 0;
        lateRate = 0;
    }

    /** Whether a step fails this time. */
    boolean fails() {
        return clock.chance(lossRate);
    }

    /** The duration of a message or a disk write. */
    long delay() {
        return clock.chance(lateRate)
                ? clock.between(MAX_DELAY_MILLIS, MAX_LATE_MILLIS)
                : clock.between(1, MAX_DELAY_MILLIS);
    }

    private void send(Runnable delivery) {
        if (!fails()) {
            clock.in(delay(), delivery);
        }
    }

    /** Sends a request. The receiver gets exactly one response, which may be a timeout. */
    <T> void call(Consumer<Consumer<Response<T>>> server, Consumer<Response<T>> receiver) {
        Once<Response<T>> once = new Once<>(receiver);
        send(() -> server.accept(response -> send(() -> once.accept(response))));
        clock.in(TIMEOUT_MILLIS, () -> once.accept(Response.timeout()));
    }

    /** As {@link #call}, between brokers. The request may also arrive a second time. */
    <T> void callPeer(Consumer<Consumer<Response<T>>> server, Consumer<Response<T>> receiver) {
        call(server, receiver);
        maybeRepeat(() -> server.accept(response -> {}));
    }

    private void maybeRepeat(Runnable delivery) {
        if (clock.chance(lateRate)) {
            clock.in(clock.between(1, MAX_LATE_MILLIS), delivery);
        }
    }

    /** As {@link #callPeer}, with the contract of {@code TransactionCoordinators.enlist}. */
    void enlist(Consumer<Consumer<EnlistResponse>> server, Consumer<EnlistResponse> receiver) {
        Once<EnlistResponse> last = new Once<>(receiver);
        maybeRepeat(() -> server.accept(response -> {}));
        this.<EnlistResponse>call(
                respond -> server.accept(response -> {
                    if (response instanceof EnlistResponse.Accepted) {
                        send(() -> {
                            if (!last.done) {
                                receiver.accept(response);
                            }
                        });
                    } else {
                        respond.accept(Response.of(response));
                    }
                }),
                response -> last.accept(Objects.requireNonNullElse(response.value(), UNREACHABLE)));
    }

    /** Passes on the first value only. */
    private static final class Once<T> implements Consumer<T> {
        private final Consumer<T> receiver;
        private boolean done;

        Once(Consumer<T> receiver) {
            this.receiver = receiver;
        }

        @Override
        public void accept(T value) {
            if (!done) {
                done = true;
                receiver.accept(value);
            }
        }
    }
}
