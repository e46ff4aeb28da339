package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import java.time.Duration;
import java.util.regex.Pattern;

/** All meters of one broker, and their page in Prometheus text format. Thread-safe. */
public final class MetricsRegistry implements AutoCloseable {

    /** Two released names end as only those of histograms, summaries and untyped metrics may. */
    private static final Pattern RESERVED_SUFFIX =
            Pattern.compile("(\n# TYPE (?:thalweg_log_high_watermark_sum|system_cpu_count)) gauge");

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics collections = new JvmGcMetrics();

    /** Creates the registry with the meters of the JVM and the process in it. */
    public MetricsRegistry() {
        new ClassLoaderMetrics().bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        collections.bindTo(registry);
        Gauge.builder("thalweg.process.resident.memory", ResidentMemory::bytes)
                .baseUnit("bytes")
                .description("Resident memory of the process; NaN if the operating system does not report it")
                .register(registry);
        FunctionCounter.builder("process.cpu", ProcessHandle.current(), MetricsRegistry::processorSeconds)
                .baseUnit("seconds")
                .description("CPU time of the process")
                .register(registry);
    }

    private static double processorSeconds(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
    }

    /** Removes the released meters that have a successor. The linter of Prometheus objects to their names. */
    public void removeDeprecated() {
        registry.find("process.cpu.time").meters().forEach(registry::remove);
    }

    /** Adds the meters of another part. */
    public void bind(MeterBinder binder) {
        binder.bindTo(registry);
    }

    /** Adds metrics whose series are made at each scrape. */
    public void add(MultiCollector collector) {
        registry.getPrometheusRegistry().register(collector);
    }

    /** Returns the registry for the meters of this package. */
    MeterRegistry meters() {
        return registry;
    }

    /** Returns all meters in Prometheus text format. */
    public String scrape() {
        return RESERVED_SUFFIX.matcher(registry.scrape()).replaceAll("$1 untyped");
    }

    @Override
    public void close() {
        collections.close();
        registry.close();
    }
}
