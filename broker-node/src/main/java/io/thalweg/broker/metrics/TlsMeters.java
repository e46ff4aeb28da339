package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;

/** Meters of TLS and of certificates. */
public final class TlsMeters {
    private static final List<String> MODES = List.of("off", "optional", "preferred", "required");

    private TlsMeters() {}

    /** Registers the value of {@code tls.mode}, which is {@code off} without a certificate. */
    public static void mode(MetricsRegistry metrics, String current) {
        for (String mode : MODES) {
            Gauge.builder("thalweg.tls.mode", () -> mode.equals(current) ? 1 : 0)
                    .description("1 for the TLS mode of this broker: off, optional, preferred or required")
                    .tag("mode", mode)
                    .register(metrics.meters());
        }
    }

    /** Registers who does the ciphering. */
    public static void library(MetricsRegistry metrics, boolean isNative) {
        Gauge.builder("thalweg.tls.native", () -> isNative ? 1 : 0)
                .description("1 with BoringSSL, 0 with the slower TLS of the JDK")
                .register(metrics.meters());
    }

    /**
     * Registers the connections of one port.
     *
     * @param port held weakly
     */
    public static <T> void port(
            MetricsRegistry metrics, String name, T port, ToDoubleFunction<T> plaintext, ToDoubleFunction<T> refused) {
        Gauge.builder("thalweg.plaintext.connections", port, plaintext)
                .description("Open plaintext connections to a port that offers TLS")
                .tag("port", name)
                .register(metrics.meters());
        FunctionCounter.builder("thalweg.tls.refused", port, refused)
                .description("Failed handshakes and rejected plaintext connections")
                .tag("port", name)
                .register(metrics.meters());
    }

    /** Registers the end of the certificates in the file that a setting names. */
    public static void expiry(MetricsRegistry metrics, String setting, LongSupplier secondsLeft) {
        Gauge.builder("thalweg.certificate.expires.seconds", secondsLeft::getAsLong)
                .description("Seconds until the first certificate of the file expires; negative afterwards")
                .tag("certificate", setting)
                .register(metrics.meters());
    }

    /** Registers whether a certificate, its key or its authorities have changed and cannot be used. */
    public static void reload(MetricsRegistry metrics, String setting, BooleanSupplier failing) {
        Gauge.builder("thalweg.tls.reload.failing", () -> failing.getAsBoolean() ? 1 : 0)
                .description("1 while changed TLS files cannot be loaded and the previous ones remain in use")
                .tag("certificate", setting)
                .register(metrics.meters());
    }
}
