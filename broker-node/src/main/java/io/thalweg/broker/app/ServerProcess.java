package io.thalweg.broker.app;

import io.thalweg.broker.config.ServerSettings;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One broker as a process: starts it, stops it in order on a signal, and halts on a fault that cannot be survived. */
final class ServerProcess {

    private static final Logger LOG = LoggerFactory.getLogger(ServerProcess.class);
    private static final long CLOSE_TIMEOUT_SECONDS = 30;

    private final ServerSettings settings;
    private final boolean dev;
    private final LogOutput output = new LogOutput(
            System.err, count -> LOG.warn("Dropped {} log messages while standard error was blocked", count));

    /** @param dev whether to log how to connect, once the broker is ready */
    ServerProcess(ServerSettings settings, boolean dev) {
        this.settings = settings;
        this.dev = dev;
    }

    /**
     * Ends the process when it is told to stop; throws why the cluster will not have this broker, or not any longer.
     */
    void run() throws StartRefusal, InterruptedException {
        Runnable restoreLog = output.install();
        try {
            serve();
        } finally {
            restoreLog.run();
            output.close();
        }
    }

    private void serve() throws StartRefusal, InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler(this::onThreadEnded);
        InstalledJars.retain();
        LOG.info(
                "Sizing thread pools for {} CPUs (broker.cpus); the JVM reports {}",
                settings.node().cpus(),
                Runtime.getRuntime().availableProcessors());
        BrokerNode node = BrokerNode.start(settings, this::halt);
        Thread onSignal = new Thread(() -> stop(node), "thalweg-stop");
        Runtime.getRuntime().addShutdownHook(onSignal);
        try {
            node.ready().get();
            LOG.info("ready: broker {} {}", settings.node().broker(), node.endpoints());
            if (dev) {
                DevMode.summary(settings, node.ports()).forEach(LOG::info);
            }
            StartRefusal why = node.removed().get();
            leave(node, why);
            Runtime.getRuntime().removeShutdownHook(onSignal);
            throw why;
        } catch (ExecutionException e) {
            node.kill();
            if (e.getCause() instanceof StartRefusal refusal) {
                Runtime.getRuntime().removeShutdownHook(onSignal);
                throw refusal;
            }
            halt(e);
        }
    }

    /** The cluster does without this broker: nobody misses it, so all that is left is to stop in order. */
    private void leave(BrokerNode node, StartRefusal why) {
        LOG.warn("leaving: broker {}: {}", settings.node().broker(), why.why());
        node.stop(settings.shutdownTimeout(), this::haltUnlessClosedInTime);
        LOG.info("stopped: broker {}", settings.node().broker());
    }

    private void stop(BrokerNode node) {
        LOG.info("stopping: broker {}", settings.node().broker());
        node.stop(settings.shutdownTimeout(), this::haltUnlessClosedInTime);
        LOG.info("stopped: broker {}", settings.node().broker());
        // A process that ends by a signal would report the signal, but this one has stopped in order.
        exit(ServerMain.STOPPED);
    }

    /** A hung disk blocks the closing of the store forever. Halting is as safe as a crash. */
    private void haltUnlessClosedInTime() {
        CompletableFuture.delayedExecutor(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS, Runnable::run)
                .execute(() -> {
                    LOG.error(
                            "halting: the broker did not close within {} s. Check the disk of data.dir. The next start"
                                    + " recovers as after a crash",
                            CLOSE_TIMEOUT_SECONDS);
                    exit(ServerMain.FAULT);
                });
    }

    private void exit(int code) {
        try {
            output.close();
        } finally {
            Runtime.getRuntime().halt(code);
        }
    }

    /** Ends the process whatever happens: without memory not even the log may work. */
    private void halt(Throwable cause) {
        boolean refused = cause instanceof StartRefusal;
        try {
            if (cause instanceof StartRefusal refusal) {
                LOG.error("halting: {}; why: {}; try: {}", refusal.getMessage(), refusal.why(), refusal.remedy());
            } else {
                LOG.error("halting after an unrecoverable error", cause);
            }
        } finally {
            exit(refused ? ServerMain.REFUSED : ServerMain.FAULT);
        }
    }

    /** A thread of any library that ends for want of memory leaves something undone that nobody else does. */
    private void onThreadEnded(Thread thread, Throwable cause) {
        if (cause instanceof OutOfMemoryError) {
            halt(cause);
        }
        LOG.error("Thread {} has ended", thread.getName(), cause);
    }
}
