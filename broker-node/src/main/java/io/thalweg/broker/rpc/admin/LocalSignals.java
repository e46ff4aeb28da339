package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.security.quota.ClientActivity;
import java.util.function.LongSupplier;

/** The measurements of this broker that the health check reports. */
public record LocalSignals(LongSupplier diskDelayMillis, ClientActivity clients) {}
