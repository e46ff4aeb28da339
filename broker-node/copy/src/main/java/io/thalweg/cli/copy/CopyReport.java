package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.objectstore.ObjectStoreException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * What a restore or a mirror has not copied, and what follows from that. A run that ends prints the entries together
 * when the report is closed. A continuous mirror prints each entry once, when it arises. Thread-safe.
 */
public final class CopyReport implements AutoCloseable {
    private static final int MAX_REMEMBERED = 100_000;
    /** The client retries an overloaded target until its timeout, so each further group would take as long. */
    private static final int MAX_CONSECUTIVE_OVERLOADS = 8;

    private final Consumer<String> notes;
    private final boolean continuous;
    private final Set<String> entries = new ConcurrentSkipListSet<>();
    private final Set<String> inUse = new ConcurrentSkipListSet<>();

    /** The error reason of each topic that is set aside. */
    private final Map<String, String> incomplete = new ConcurrentSkipListMap<>();

    /** Those of them whose source has lost copied records. */
    private final Map<String, RuntimeException> rollbacks = new ConcurrentSkipListMap<>();

    private final AtomicReference<Throwable> firstFailure = new AtomicReference<>();

    public CopyReport(Consumer<String> notes, boolean continuous) {
        this.notes = notes;
        this.continuous = continuous;
    }

    /** Adds a difference that does not make the command fail. */
    public void note(String text) {
        if (continuous && entries.size() >= MAX_REMEMBERED) {
            entries.clear();
        }
        if (entries.add(text) && continuous) {
            notes.accept(text);
        }
    }

    /** Adds a difference that lasts only while a continuous mirror has not been completed. */
    void noteIfContinuous(String text) {
        if (continuous) {
            note(text);
        }
    }

    /** Copies records of a topic, and returns false if the run has to continue without that topic. */
    public boolean tryTopic(String topic, Runnable work) {
        try {
            work.run();
            return true;
        } catch (CommandFailure | ObjectStoreException | ThalwegException e) {
            setAside(topic, e);
            return false;
        }
    }

    /** Gives up on a topic. Throws the failure instead if it is transient, or concerns more than this topic. */
    public void setAside(String topic, RuntimeException failure) {
        if (failure instanceof RetriableException || isFenced(failure)) {
            throw failure;
        }
        if (CopyFailures.isRollback(failure)) {
            rollbacks.putIfAbsent(topic, failure);
        }
        if (!continuous) {
            incomplete.put(topic, reasonOf(failure));
            fail("topic " + topic + " is incomplete, and the progress of its groups and queues is not copied", failure);
            return;
        }
        if (failure instanceof ThalwegException rejection) {
            rethrowOutage(rejection);
        }
        if (incomplete.putIfAbsent(topic, reasonOf(failure)) == null) {
            notes.accept("topic " + topic + " stays at its last cut"
                    + (CopyFailures.isRollback(failure) ? ": " : ", and the other topics continue: ")
                    + reasonOf(failure) + ": " + failure.getMessage()
                    + (failure instanceof CommandFailure own ? "; " + own.remedy() : ""));
        }
    }

    private static String reasonOf(RuntimeException failure) {
        if (failure instanceof ThalwegException rejection) {
            return rejection.reason().name();
        }
        return failure instanceof CommandFailure own ? own.reason() : ErrorReason.INTERNAL.name();
    }

    /** Fails if the source has lost copied records of a chosen topic. */
    public void requireSameHistory(Predicate<String> chosen) {
        rollbacks.forEach((topic, failure) -> {
            if (chosen.test(topic)) {
                throw failure;
            }
        });
    }

    /** Whether {@link #setAside} has given up on this topic. */
    public boolean isIncomplete(String topic) {
        return incomplete.containsKey(topic);
    }

    /** Returns the error reason of each topic that is set aside. */
    public Map<String, String> incomplete() {
        return new TreeMap<>(incomplete);
    }

    /** Lets a continuous mirror try a topic again. */
    public void retry(String topic) {
        incomplete.remove(topic);
        rollbacks.remove(topic);
    }

    /** Copies groups or queues, and continues past those that the target rejects. */
    <T> void tryEach(String kind, Map<String, T> groups, BiConsumer<String, T> work) {
        var overloads = new AtomicInteger();
        Workers.each(groups.entrySet(), group -> {
            String name = Words.printable(group.getKey());
            String omission = kind + " " + name + " is not copied completely, so it may repeat or skip records";
            if (overloads.get() >= MAX_CONSECUTIVE_OVERLOADS) {
                note(omission + ": the target is at a limit");
                return;
            }
            try {
                work.accept(group.getKey(), group.getValue());
                overloads.set(0);
            } catch (ThalwegException e) {
                rethrowOutage(e);
                if (e.reason() == ErrorReason.GROUP_NOT_EMPTY) {
                    note("group " + name + " has members in the target and is skipped");
                    if (!continuous) {
                        inUse.add(group.getKey());
                    }
                } else {
                    overloads.addAndGet(e.reason() == ErrorReason.OVERLOADED ? 1 : 0);
                    fail(omission, e);
                }
            }
        });
    }

    /** Throws a failure that concerns the cluster rather than one item. */
    static void rethrowOutage(ThalwegException failure) {
        if (isFenced(failure)
                || failure.reason() == ErrorReason.CLOSED
                || failure.reason() == ErrorReason.INTERRUPTED
                || failure.reason() == ErrorReason.UNAUTHENTICATED
                || (failure instanceof RetriableException && failure.reason() != ErrorReason.OVERLOADED)) {
            throw failure;
        }
    }

    private static boolean isFenced(RuntimeException failure) {
        return failure instanceof ThalwegException rejection
                && rejection.details().containsKey("promoted");
    }

    /** Adds an omission with which the command fails after it has copied everything else. */
    public void fail(String omission, RuntimeException cause) {
        firstFailure.compareAndSet(null, cause);
        note(omission + ": " + cause.getMessage());
    }

    public boolean isComplete() {
        return firstFailure.get() == null && inUse.isEmpty();
    }

    /** Throws the first failure that the run has continued past. */
    public void requireComplete() {
        Workers.rethrow(firstFailure.get());
        if (!inUse.isEmpty()) {
            throw CopyFailures.groupsInUse(List.copyOf(inUse));
        }
    }

    public List<String> entries() {
        return List.copyOf(entries);
    }

    @Override
    public void close() {
        if (!continuous) {
            entries.forEach(notes);
        }
    }
}
