package io.thalweg.client.api.listener;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** How a listener was at one moment. Implemented by the library only. */
public interface ListenerHealth {
    /** What a listener is doing. Later versions may add states. */
    enum State {
        /** It has not joined its group yet. */
        STARTING,
        /** It handles records, or waits for some. */
        RUNNING,
        /** The application has paused it. */
        PAUSED,
        /** It cannot reach its coordinator, authenticate, commit or send. It continues by itself when it can. */
        DISCONNECTED,
        /** It lets running records finish, and then ends. */
        STOPPING,
        /** It was closed. */
        STOPPED,
        /** It has ended because it could not go on. */
        FAILED,
        /** One of its topics does not exist. It reads the others, and that topic too once it is created. */
        WAITING_FOR_TOPIC
    }

    State state();

    /** When the state began. */
    Instant since();

    /** Why it has failed, is disconnected or waits for a topic. Empty if the listener is healthy. */
    Optional<ThalwegException> problem();

    /** The partitions that it owns. */
    Set<TopicPartition> assignment();

    /** Records that it has taken and not finished. */
    int inFlight();

    /** Those of them that wait for their next attempt. */
    int retrying();

    /** Records that were handled since the start, with their output acknowledged. */
    long handled();

    /** Dead letters that were stored since the start. */
    long deadLetters();
}
