package io.thalweg.broker.runtime.link;

/** The way onto one partition's loop. Thread-safe, never blocks. */
@FunctionalInterface
public interface PartitionMailbox {
    /**
     * Runs a short task on the loop, after everything posted before it. An accepted task also runs if the replica has
     * stopped or was removed; the applier no longer leads then.
     *
     * @return false if the mailbox is full, or if this broker is degraded and does not lead the partition; the task
     *     will not run then
     */
    boolean offer(Runnable task);
}
