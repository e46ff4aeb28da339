package io.thalweg.broker.app;

import io.thalweg.codec.compression.SnappyLibrary;
import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a running broker outlive its installation. dpkg and tar unlink the old jars during an upgrade. An open file
 * stays readable, but the JVM reads a jar in three ways:
 *
 * <ul>
 *   <li>The class loader opens a jar when a lookup first reaches it, and keeps it open.
 *   <li>Reading a resource opens the jar again by path, and keeps it in the cache of {@code jar:} URLs.
 *   <li>{@code ServiceLoader} and Snappy bypass that cache, and open the jar by path every time.
 * </ul>
 *
 * <p>So this class opens every jar in the first two ways, and runs the readers of the third kind in advance.
 */
final class InstalledJars {
    private static final Logger LOG = LoggerFactory.getLogger(InstalledJars.class);

    /**
     * The registries that call {@code ServiceLoader} on first use. A broker may first use them days after its start:
     * when it becomes a voter, or when a second broker joins.
     */
    private static final List<Registry> REGISTRIES = List.of(
            new Registry("io.grpc.LoadBalancerRegistry", "getDefaultRegistry"),
            new Registry("io.grpc.NameResolverRegistry", "getDefaultRegistry"),
            new Registry("org.apache.ratis.thirdparty.io.grpc.LoadBalancerRegistry", "getDefaultRegistry"),
            new Registry("org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry", "getDefaultRegistry"),
            new Registry("org.apache.ratis.metrics.MetricRegistries", "global"));

    /** Named as text because Ratis is only a runtime dependency of this module. */
    private record Registry(String className, String accessor) {}

    private InstalledJars() {}

    /** Call it once, before the broker starts. A failure is logged and does not prevent the start. */
    static void retain() {
        try {
            openAll();
            for (Registry registry : REGISTRIES) {
                Class.forName(registry.className())
                        .getMethod(registry.accessor())
                        .invoke(null);
            }
        } catch (IOException | ReflectiveOperationException e) {
            LOG.warn("Cannot keep the jars open. Stop this process before you upgrade its installation.", e);
        }
        try {
            SnappyLibrary.load();
        } catch (IOException e) {
            LOG.warn(
                    "Cannot load Snappy's native library ({}). Check that java.io.tmpdir has space and allows execution.",
                    e.getMessage());
        }
    }

    /** The class loader's own URLs are used, because the cache has a different key for a multi-release jar. */
    private static void openAll() throws IOException {
        for (URL manifest : Collections.list(ClassLoader.getSystemResources(JarFile.MANIFEST_NAME))) {
            manifest.openStream().close();
        }
    }
}
