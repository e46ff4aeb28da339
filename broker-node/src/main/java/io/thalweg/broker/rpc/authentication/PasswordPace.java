package io.thalweg.broker.rpc.authentication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.security.authentication.FairQueue;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A delay does not slow who guesses passwords: no quick answer means no. So the passwords from an address with many
 * failures are checked at a fixed pace, one for all ports. That bounds guesses and locks nobody out. Thread-safe.
 *
 * <p>Logins whose user has already failed from the same address have their own queue, and the two queues alternate. A
 * fleet with an outdated password therefore delays neither other users nor hosts that have the new password.
 */
public final class PasswordPace {

    static final int PER_TICK = 5;
    static final int MOST_WAITING = 1_000;
    private static final int MAX_FAILED = 10_000;

    private final FairQueue<WaitingCheck> waiting = new FairQueue<>(MOST_WAITING);
    private final FairQueue<WaitingCheck> retries = new FairQueue<>(MOST_WAITING);

    /** Hashes of address and user, the oldest failure first. A collision only changes the order of checks. */
    @GuardedBy("this")
    private final Set<Integer> failed = new LinkedHashSet<>();

    /** Records the result of a check, whether or not it was paced, and whether or not the user exists. */
    synchronized void onChecked(String address, String user, boolean accepted) {
        int key = key(address, user);
        failed.remove(key);
        if (!accepted && failed.add(key) && failed.size() > MAX_FAILED) {
            failed.remove(failed.iterator().next());
        }
    }

    private synchronized boolean hasFailed(String address, String user) {
        return failed.contains(key(address, user));
    }

    private static int key(String address, String user) {
        return (address + " " + user).hashCode();
    }

    /** Lets the check wait. Sources are served round robin; without room, the one with most checks loses one. */
    void add(Object source, String address, String user, WaitingCheck check) {
        WaitingCheck displaced = (hasFailed(address, user) ? retries : waiting).add(source, check);
        if (displaced != null) {
            displaced.sendAway();
        }
    }

    void remove(Object source, WaitingCheck check) {
        waiting.remove(source, check);
        retries.remove(source, check);
    }

    private static @Nullable WaitingCheck poll(FairQueue<WaitingCheck> first, FairQueue<WaitingCheck> second) {
        WaitingCheck next = first.poll();
        return next != null ? next : second.poll();
    }

    /** Runs some of the checks. Every {@link LoginEndpoint#TICK_MILLIS}. */
    public void tick() {
        for (int count = 0; count < PER_TICK; count++) {
            WaitingCheck next = count % 2 == 0 ? poll(waiting, retries) : poll(retries, waiting);
            if (next != null) {
                next.check();
            }
        }
    }
}
