package io.thalweg.system.chaos.load;

import java.time.Duration;

/** Whose clients write and read in a run. Each method starts one, and returns the handle that ends it. */
public interface ClientLibrary {
    /** A short delivery timeout makes unknown outcomes, a long one makes retries. Its end waits for all answers. */
    Runnable writer(int id, Duration delivery);

    /** Reads all partitions from the start, without a group. */
    Runnable reader(int id);

    /** Asks for the end of every partition again and again. */
    Runnable endProbe();

    /** Reads in the group, and commits. */
    Runnable member(int id, GroupRecorder group);

    /** The transactional clients of the same library. */
    TransactionLibrary transactions();
}
