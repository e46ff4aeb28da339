package io.thalweg.broker.rpc;

import io.thalweg.broker.security.quota.Throttle;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Delays a unary call until its user's quota allows it. If that would outlast the call, it is refused at once: unlike a
 * timeout, that tells the client that nothing was done. One thread at a time works.
 *
 * @param bytes the size of the request, which is charged, and held while it waits
 * @param proceed receives the patience that is left; it does not run for a call that is cancelled while it waits
 */
public record QuotaWait(
        Throttle throttle, long bytes, BooleanSupplier cancelled, LongConsumer proceed, Runnable refuse) {

    public void start(long patienceNanos) {
        if (throttle.reserve(bytes, 0)) {
            proceed.accept(patienceNanos);
        } else if (!throttle.hold(bytes)) {
            refuse.run();
        } else if (throttle.reserve(bytes, patienceNanos)) {
            await(Math.max(0, patienceNanos - throttle.waitNanos()));
        } else {
            throttle.release(bytes);
            refuse.run();
        }
    }

    private void await(long leftNanos) {
        if (cancelled.getAsBoolean()) {
            throttle.release(bytes);
        } else if (throttle.waitNanos() > 0) {
            throttle.later(() -> await(leftNanos));
        } else {
            throttle.release(bytes);
            proceed.accept(leftNanos);
        }
    }
}
