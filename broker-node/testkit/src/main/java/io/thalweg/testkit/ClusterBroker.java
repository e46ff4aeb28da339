package io.thalweg.testkit;

import io.thalweg.broker.app.BrokerNode;
import io.thalweg.broker.app.StartRefusal;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One broker of a {@link ThalwegCluster}. Thread-safe, but one thread at a time should stop and start it. */
public final class ClusterBroker {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterBroker.class);
    private static final Duration LONGEST_START = Duration.ofSeconds(60);
    private static final Duration LONGEST_NEWS = Duration.ofSeconds(10);
    private static final Duration LONGEST_STOP = Duration.ofSeconds(20);

    private final ClusterLayout layout;
    private final int id;
    private final Supplier<List<ClusterBroker>> all;
    private final AtomicReference<@Nullable BrokerNode> running = new AtomicReference<>();

    ClusterBroker(ClusterLayout layout, int id, Supplier<List<ClusterBroker>> all) {
        this.all = all;
        this.layout = layout;
        this.id = id;
    }

    /** Returns the broker id. Ids start at 1. */
    public int id() {
        return id;
    }

    /** Returns the client address as {@code HOST:PORT}. It does not change across restarts. */
    public String address() {
        return layout.clientAddress(id);
    }

    /** True between {@link #start} and {@link #stop} or {@link #kill}, or its removal from the cluster. */
    public boolean isRunning() {
        return running.get() != null;
    }

    /**
     * Starts the broker with its previous directory and ports, and waits up to 60 s until it serves requests and its
     * replicas have caught up. Has no effect if the broker is running.
     *
     * @throws IllegalStateException if the broker fails to start or does not become ready
     */
    public void start() {
        if (!isRunning()) {
            begin();
            awaitReady();
        }
    }

    /**
     * Shuts the broker down gracefully, after moving its partition leadership to other brokers. Takes at most about 20
     * s. Has no effect if the broker is not running.
     */
    public void stop() {
        BrokerNode node = running.get();
        if (node != null) {
            node.stop(LONGEST_STOP);
            running.compareAndSet(node, null);
        }
    }

    /**
     * Simulates a crash: stops the broker without notifying the cluster or transferring leadership. Has no effect if
     * the broker is not running.
     */
    public void kill() {
        BrokerNode node = running.get();
        if (node != null) {
            node.kill();
            running.compareAndSet(node, null);
        }
    }

    /** The port of its metrics, while it is running. */
    int httpPort() {
        return Objects.requireNonNull(running.get()).ports().http();
    }

    /** Starts it without waiting, because a cluster forms only when several brokers start together. */
    void begin() {
        try {
            BrokerNode node = BrokerNode.start(ServerSettings.of(layout.settings(id)), this::onFault);
            running.set(node);
            node.removed().thenAccept(why -> end(this::stop));
        } catch (SettingsException e) {
            throw new IllegalStateException("broker " + id + ": " + e.getMessage() + " " + e.why(), e);
        } catch (StartRefusal e) {
            throw new IllegalStateException("broker " + id + ": " + e.getMessage() + " " + e.why(), e);
        }
    }

    void awaitReady() {
        BrokerNode node = running.get();
        if (node == null) {
            throw new IllegalStateException("broker " + id + " stopped while it was starting");
        }
        try {
            node.ready().get(LONGEST_START.toMillis(), TimeUnit.MILLISECONDS);
            awaitKnown(node);
        } catch (TimeoutException | ExecutionException e) {
            throw new IllegalStateException("broker " + id + " did not become ready", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while broker " + id + " was starting", e);
        }
    }

    /** The next call of a test may go to any broker. One that ends meanwhile never learns, which is no failure. */
    private void awaitKnown(BrokerNode node) {
        for (ClusterBroker other : all.get()) {
            BrokerNode peer = other.running.get();
            if (peer != null && !peer.ready().isCompletedExceptionally()) {
                peer.knowsAsMuchAs(node)
                        .orTimeout(LONGEST_NEWS.toMillis(), TimeUnit.MILLISECONDS)
                        .handle((known, late) -> true)
                        .join();
            }
        }
    }

    /** A process of its own would halt now. The thread that tells is one of the broker's, so another has to end it. */
    private void onFault(Throwable fault) {
        LOG.error("broker {} failed and is killed", id, fault);
        end(this::kill);
    }

    private void end(Runnable how) {
        Thread end = new Thread(how, "thalweg-testkit-end-" + id);
        end.setDaemon(true);
        end.start();
    }

    @Override
    public String toString() {
        return "broker " + id + " at " + address();
    }
}
