package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.Gauge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The time that a thread was runnable without a CPU, because of other work or a CPU quota, as Linux reports it. */
public final class CpuWait {

    private static final Path SCHEDSTAT = Path.of("/proc/thread-self/schedstat");
    private static final boolean REPORTED = Files.isReadable(SCHEDSTAT);

    private CpuWait() {}

    /** Returns the total of the calling thread, or 0 if the system does not report it. */
    public static long millis() {
        try {
            String[] fields = (REPORTED ? Files.readString(SCHEDSTAT) : "").split(" ", -1);
            return fields.length < 3 ? 0 : TimeUnit.NANOSECONDS.toMillis(Long.parseLong(fields[1]));
        } catch (IOException | NumberFormatException e) {
            return 0;
        }
    }

    /** Registers whether the waiting time is too long. */
    public static void register(MetricsRegistry metrics, BooleanSupplier starved) {
        Gauge.builder("thalweg.cpu.starved", () -> starved.getAsBoolean() ? 1 : 0)
                .description("1 while this broker is short of CPU time")
                .register(metrics.meters());
    }
}
