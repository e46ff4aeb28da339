package io.thalweg.client.internal.rpc;

import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.runtime.ObjectMethods;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps Netty and the JDK from retaining the client's class loader after an application server has undeployed the
 * application. It does nothing for a client on the JVM's own class path, which is never unloaded.
 */
public final class Undeployment {
    /** Whether the client's classes can be unloaded. */
    public static final boolean POSSIBLE = Undeployment.class.getClassLoader() != ClassLoader.getSystemClassLoader();

    private static final Logger LOG = LoggerFactory.getLogger(Undeployment.class);

    /** Shading adds its prefix to this name, so the application's own Netty is not affected. */
    private static final String JFR_PROPERTY = "io.netty.jfr.enabled";

    private Undeployment() {}

    /** Call this before Netty is first used: it would add a listener to the flight recorder, and never remove it. */
    static void prepare() {
        if (POSSIBLE && System.getProperty(JFR_PROPERTY) == null) {
            System.setProperty(JFR_PROPERTY, "false");
        }
    }

    /** Call this after an application's thread has used Netty. No other thread can remove its thread locals. */
    static void clearThreadLocals() {
        if (POSSIBLE && !FastThreadLocalThread.currentThreadHasFastThreadLocal()) {
            FastThreadLocal.removeAll();
        }
    }

    /**
     * Java 17 retains the types of the record whose generated methods it linked last. Linking these methods for a class
     * of the JDK replaces them.
     */
    public static void clearRecordCaches() {
        if (!POSSIBLE || Runtime.version().feature() > 17) {
            return;
        }
        MethodHandle component = MethodHandles.identity(String.class);
        try {
            for (String method : List.of("equals", "hashCode", "toString")) {
                ObjectMethods.bootstrap(
                        MethodHandles.publicLookup(), method, MethodHandle.class, String.class, "value", component);
            }
        } catch (Throwable e) {
            LOG.debug("cannot clear the JDK's caches of record types", e);
        }
    }
}
