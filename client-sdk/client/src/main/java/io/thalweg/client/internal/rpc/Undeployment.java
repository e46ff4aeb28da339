package io.thalweg.client.internal.rpc;

import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.FastThreadLocalThread;

/**
 * Keeps Netty from retaining the client's class loader after an application server has undeployed the
 * application. It does nothing for a client on the JVM's own class path, which is never unloaded.
 */
public final class Undeployment {
    /** Whether the client's classes can be unloaded. */
    public static final boolean POSSIBLE = Undeployment.class.getClassLoader() != ClassLoader.getSystemClassLoader();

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
}
