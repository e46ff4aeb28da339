package io.thalweg.broker.config;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How the cluster reacts to a sick or dead broker while this broker is the metadata leader.
 *
 * @param automaticDemotion whether sick brokers are demoted
 * @param probation how long a demoted broker must be healthy before it returns
 * @param rereplicationAfter how long a broker may be down before its replicas are rebuilt; null for never
 * @param rereplicationBytesPerSecond the throttle of the rebuild; {@link ServerSettings#NO_BOUND} for none
 * @param replaceVoters whether a voter is replaced when its replicas are rebuilt
 */
public record RepairSettings(
        boolean automaticDemotion,
        Duration probation,
        @Nullable Duration rereplicationAfter,
        long rereplicationBytesPerSecond,
        boolean replaceVoters) {

    static final String AUTOMATIC_DEMOTION = "demotion.automatic";
    static final String PROBATION = "demotion.probation";
    static final String REREPLICATION_AFTER = "rereplication.after";
    static final String REREPLICATION_RATE = "rereplication.bytes.per.second";
    static final String REREPLICATION_VOTERS = "rereplication.voters";

    static final List<Setting> CATALOGUE = List.of(
            new Setting(
                    AUTOMATIC_DEMOTION,
                    "true",
                    "true or false",
                    "Whether a broker with a slow disk, a slow network or repeated pauses is demoted."),
            new Setting(
                    PROBATION,
                    "30s",
                    SettingCatalogue.DURATION + "1s to 30m",
                    "How long a demoted broker must be healthy before it returns. Each relapse doubles this time, up to"
                            + " 30 minutes."),
            new Setting(
                    REREPLICATION_AFTER,
                    "15m",
                    SettingCatalogue.DURATION + "1s to 30d, or never",
                    "How long a broker may be down before its replicas are rebuilt on other brokers."),
            new Setting(
                    REREPLICATION_RATE,
                    "52428800",
                    "a whole number from 65536 to 1000000000000, or 0 for no limit",
                    "The throttle of the reassignments that rebuild the replicas of a broker that is down."),
            new Setting(
                    REREPLICATION_VOTERS,
                    "true",
                    "true or false",
                    "Whether another broker replaces a voter that has been down for rereplication.after."));
}
