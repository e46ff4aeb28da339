package io.thalweg.testkit;

import java.io.File;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A small application server. It deploys {@link HostedService} with its libraries in a class loader of their own, and
 * calls it on the main thread, which outlives the deployment. It exits with 1 if a class loader is not collected.
 *
 * <p>Arguments: the service's class path, its method, the method's first argument, and the second argument of each
 * deployment.
 */
final class ServiceHost {
    private static final int MAX_COLLECTIONS = 60;

    private ServiceHost() {}

    public static void main(String[] args) throws Exception {
        List<URL> libraries = new ArrayList<>();
        for (String entry : args[0].split(File.pathSeparator)) {
            libraries.add(Path.of(entry).toUri().toURL());
        }
        ReferenceQueue<ClassLoader> collected = new ReferenceQueue<>();
        List<Reference<ClassLoader>> remaining = new ArrayList<>();
        for (int i = 3; i < args.length; i++) {
            remaining.add(new WeakReference<>(deploy(libraries, args[1], args[2], args[i]), collected));
        }
        for (int i = 0; i < MAX_COLLECTIONS && !remaining.isEmpty(); i++) {
            System.gc();
            remaining.remove(collected.remove(1000));
        }
        System.out.println(remaining.size() + " class loaders remain; threads: "
                + Thread.getAllStackTraces().keySet());
        System.exit(remaining.isEmpty() ? 0 : 1);
    }

    private static ClassLoader deploy(List<URL> libraries, String method, String first, String second)
            throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader own = thread.getContextClassLoader();
        try (var loader = new URLClassLoader(libraries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            thread.setContextClassLoader(loader);
            loader.loadClass("io.thalweg.testkit.HostedService")
                    .getMethod(method, String.class, String.class)
                    .invoke(null, first, second);
            return loader;
        } finally {
            thread.setContextClassLoader(own);
        }
    }
}
