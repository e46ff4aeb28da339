package io.thalweg.metadata.controller;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.FeatureLevel;
import org.jspecify.annotations.Nullable;

/**
 * The metadata leader's part of {@code thalweg server --upgrade}: it raises the cluster to {@link
 * FeatureLevel#OLDEST_SERVED}. Pure.
 *
 * <p>A broker of an earlier release halts at that command, or skips it and diverges. The operator has stated that all
 * of them are stopped, but the leader still waits while one shows any sign of life. It does not wait for a stopped
 * broker to return.
 */
public final class UpgradeDuty {

    /** Brokers that register with this level or a higher one can decode {@link Command.RaiseFeatureLevel}. */
    private static final int DECODING_LEVEL = 7;

    private static final long VOTER_SILENCE_MILLIS = 2_000;

    private UpgradeDuty() {}

    /** Returns the command if it is due, else null. The sessions must have the latest Raft responses. */
    public static @Nullable Command due(ClusterImage image, SessionTable sessions, long nowMillis) {
        // The first registration gives a new cluster its level.
        boolean old = !image.brokers().isEmpty() && image.counters().featureLevel() < FeatureLevel.OLDEST_SERVED;
        return old && image.brokers().stream().noneMatch(broker -> mayRunEarlierRelease(broker, sessions, nowMillis))
                ? new Command.RaiseFeatureLevel(FeatureLevel.OLDEST_SERVED)
                : null;
    }

    /** Whether the level was raised past this registration, which must never be active again. */
    public static boolean isLeftBehind(ClusterImage image, Broker broker) {
        return broker.registration().featureLevel() < image.counters().featureLevel();
    }

    private static boolean mayRunEarlierRelease(Broker broker, SessionTable sessions, long nowMillis) {
        BrokerSession session = sessions.session(broker.identity());
        return broker.registration().featureLevel() < DECODING_LEVEL
                && (broker.active()
                        || (session != null && session.connected())
                        || sessions.voterRespondedAfter(broker.id(), nowMillis - VOTER_SILENCE_MILLIS));
    }
}
