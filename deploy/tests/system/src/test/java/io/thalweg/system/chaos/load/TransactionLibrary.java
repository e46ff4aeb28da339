package io.thalweg.system.chaos.load;

import io.thalweg.system.chaos.history.Outcome;
import io.thalweg.system.chaos.history.Sight;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The client library that runs the transactions of a chaos run. */
public interface TransactionLibrary {
    /** A producer that has initialized its transactional id. */
    interface TransactionalProducer extends AutoCloseable {
        /**
         * Sends records to the input topic in one transaction.
         *
         * @param commit called when all sends have completed, unless one fails first; false aborts
         */
        Outcome run(Map<Long, Integer> partitionByValue, BooleanSupplier commit);

        /** Whether the producer can begin another transaction. */
        boolean isUsable();

        @Override
        void close();
    }

    /** One way to copy the input to the output exactly once. */
    interface Copier {
        /** Starts a member of a group, and returns the handle that stops it. */
        Runnable start(String group, int groupIndex, String member);
    }

    /** Fences earlier producers of the id. Empty if the cluster did not respond in time. */
    Optional<TransactionalProducer> producer(String id, Duration timeout);

    /** Starts a reader of committed records, and returns the handle that stops it. */
    Runnable reader(String name, Topic topic, Consumer<Sight> sink);

    List<Copier> copiers();
}
