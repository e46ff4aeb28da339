package io.thalweg.client.api.listener;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A snapshot of a listener's health. Applications must not implement this interface. */
public interface ListenerHealth {
    /** The state of a listener. Later versions may add states. */
    enum State {
        /** The listener has not joined its group yet. */
        STARTING,
        /** The listener is handling records or waiting for them. */
        RUNNING,
        /** The application has paused the listener. */
        PAUSED,
        /** The listener cannot reach its coordinator, authenticate, commit or send. It recovers automatically. */
        DISCONNECTED,
        /** The listener is waiting for running handlers before it stops. */
        STOPPING,
        /** The listener was closed. */
        STOPPED,
        /** The listener stopped because of an unrecoverable error. */
        FAILED,
        /** A topic does not exist. The listener consumes the other topics, and adds this one when it is created. */
        WAITING_FOR_TOPIC
    }

    State state();

    /** Returns the time at which the listener entered this state. */
    Instant since();

    /**
     * Returns the reason why the listener failed, is disconnected or is waiting for a topic. Empty if it is healthy.
     */
    Optional<ThalwegException> problem();

    /** Returns the assigned partitions. A queue has none. */
    Set<TopicPartition> assignment();

    /** Returns the number of records that are polled but not finished. */
    int inFlight();

    /** Returns the number of in-flight records that are waiting for a retry. In a queue, they wait at the broker. */
    int retrying();

    /** Returns the number of records that were handled, and whose output was acknowledged, since the start. */
    long handled();

    /** Returns the number of dead letters stored since the start. */
    long deadLetters();

    /**
     * Returns the calls of the handler that have run for at least 30 s, the longest first. They affect neither the
     * {@link #state} nor the {@link #problem}, because a handler may be slow by design.
     */
    default List<StalledHandler> stalledHandlers() {
        return List.of();
    }
}
