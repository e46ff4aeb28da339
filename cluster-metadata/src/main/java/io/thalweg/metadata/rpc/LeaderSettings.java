package io.thalweg.metadata.rpc;

import io.thalweg.metadata.controller.Supervision;
import java.time.Duration;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * How the metadata leader works.
 *
 * @param self id of this voter
 * @param supervision when brokers are fenced and demoted
 * @param electionTimeout the shortest time after which a voter replaces a leader that is silent
 * @param servedTimeout most time that a proposal waits for brokers to act on it
 * @param upgrading whether the operator has stated that all brokers of earlier releases are stopped
 * @param starved whether this voter or its leader has recently been short of CPU time
 * @param monotonicMillis never goes back
 * @param wallMillis milliseconds since 1970
 */
public record LeaderSettings(
        UUID clusterId,
        int self,
        Supervision supervision,
        Duration electionTimeout,
        Duration servedTimeout,
        boolean upgrading,
        BooleanSupplier starved,
        LongSupplier monotonicMillis,
        LongSupplier wallMillis) {}
