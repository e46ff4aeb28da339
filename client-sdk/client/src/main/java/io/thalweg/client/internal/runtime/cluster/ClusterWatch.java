package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.observe.ClientState;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.retry.ConnectionFault;
import io.thalweg.client.internal.routing.ClusterUpdate;
import io.thalweg.client.internal.routing.ClusterView;
import io.thalweg.client.internal.routing.PartitionRoute;
import io.thalweg.client.internal.routing.TopicRoute;
import io.thalweg.client.internal.runtime.port.MetadataStream;
import io.thalweg.client.internal.runtime.port.Network;
import io.thalweg.codec.retry.Backoff;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one metadata stream to any broker that lives, and from it the view of the cluster. When the broker is lost or
 * silent, it goes on with another one, learned or from the bootstrap list. Public methods are thread-safe; all state
 * belongs to the loop.
 */
public final class ClusterWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterWatch.class);
    private static final long SILENT_AFTER_MILLIS = 3_000;
    /** After this much silence, another broker is tried as well. The cluster fences a broker after as long. */
    private static final long HEDGE_AFTER_MILLIS = 2_000;
    /** The same for a replacement stream, which may have reached the silent broker under another address. */
    private static final long HEDGE_AGAIN_MILLIS = 750;
    /** A broker that shuts down is fenced first, and still responds to the requests in progress. */
    private static final long FENCED_GRACE_MILLIS = 200;

    /** An idle stream reports about once per second, so this outlasts an ordinary election. */
    private static final int MAX_LEADERLESS_REPORTS = 4;

    /** Silence is counted in these steps, but only while a response is due. */
    private static final long TICK_MILLIS = 250;

    private static final int TICKS_BEFORE_PING = 5;
    /** A broker that is doubted is left at most this often: all of them may be cut off. */
    private static final long DOUBT_PAUSE_NANOS = 1_000_000_000L;
    /** Leaving a broker for this reason is no loss of the connection: it still answers. */
    private static final BrokerError DOUBTED =
            BrokerError.of(ErrorReason.UNREACHABLE, "it may be isolated from the cluster");

    private final Network network;
    private final Loop loop;
    private final Alarm nextTick;
    private final Clocks clocks;
    private final Candidates candidates;
    private final ConnectionState connection;
    /**
     * Attempts that were silent for too long; the oldest of each broker. They stay open beside
     * the next one, because the broker or this process may merely be slow.
     */
    private final Map<BrokerAddress, Attempt> overdue = new HashMap<>();

    private final OpenAttempts openAttempts = new OpenAttempts();
    private final Backoff.Series backoff = Backoff.CLIENT_MILLIS.series();
    private final Set<String> watched = ConcurrentHashMap.newKeySet();
    /** Topics that are about to be requested, with the metadata index that each needs. */
    private final Map<String, Long> unrequested = new LinkedHashMap<>();

    private final List<Consumer<ClusterView>> listeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> connected = new CompletableFuture<>();
    private final CompletableFuture<Void> dialled = new CompletableFuture<>();
    private final AtomicInteger roundRobin = new AtomicInteger();
    private volatile ClusterView view = ClusterView.EMPTY;
    private volatile @Nullable BrokerAddress current;
    private volatile @Nullable BrokerError lockOut;
    private @Nullable Attempt attempt;
    private boolean closed;
    private final List<Runnable> awaitingReport = new ArrayList<>();
    private long doubtedAtNanos;
    private boolean everDoubted;

    ClusterWatch(
            Network network,
            Loop loop,
            AlarmTimer timer,
            Clocks clocks,
            List<BrokerAddress> bootstrap,
            ConnectionState connection) {
        this.connection = connection;
        this.network = network;
        this.loop = loop;
        this.nextTick = new Alarm(timer, loop.inlineIf(this::isPingNext, this::tick, this::tick));
        this.clocks = clocks;
        this.candidates = new Candidates(bootstrap);
    }

    /** Begins; the future completes with the first report, or fails if the brokers do not let this client in. */
    public CompletableFuture<Void> start() {
        loop.execute(this::connect);
        loop.execute(() -> dialled.complete(null));
        return connected;
    }

    /** Completes when the first attempt is on its way: a new process has loaded most of the network's classes then. */
    public CompletableFuture<Void> dialled() {
        return dialled;
    }

    public ClusterView view() {
        return view;
    }

    /** Why no broker lets this client in, or null. It goes on trying, as a file with a credential may be replaced. */
    public @Nullable ThalwegException lockOut() {
        BrokerError known = lockOut;
        return known == null ? null : known.toException();
    }

    /** Called on the loop after each change of the view. */
    public void addListener(Consumer<ClusterView> listener) {
        listeners.add(listener);
    }

    public void removeListener(Consumer<ClusterView> listener) {
        listeners.remove(listener);
    }

    /** Watches a topic from now on, from metadata of at least this index. */
    public void watch(String topic, long atLeastIndex) {
        Objects.requireNonNull(topic, "the name of a topic must not be null");
        if (watched.contains(topic) && atLeastIndex <= view.index()) {
            return;
        }
        loop.execute(() -> {
            boolean news = watched.add(topic);
            if ((news || atLeastIndex > view.index()) && attempt != null) {
                unrequested.merge(topic, atLeastIndex, Math::max);
                loop.execute(this::requestTopics);
            }
        });
    }

    /** Combines requests, because the broker responds to each with all watched topics. */
    private void requestTopics() {
        if (attempt != null && !unrequested.isEmpty()) {
            attempt.watch(unrequested.keySet(), Collections.max(unrequested.values()));
        }
        unrequested.clear();
    }

    /** A broker that probably lives; another one with each call. */
    public BrokerAddress anyBroker() {
        List<BrokerAddress> known = preferredBrokers();
        BrokerAddress live = current;
        int number = roundRobin.getAndIncrement();
        if (live != null && (number % 2 == 0 || known.isEmpty())) {
            return live;
        }
        return known.isEmpty() ? candidates.first() : known.get(Math.floorMod(number, known.size()));
    }

    /** The healthy brokers, or all brokers if none is healthy. */
    List<BrokerAddress> preferredBrokers() {
        List<BrokerAddress> healthy = view.healthyAddresses();
        return healthy.isEmpty() ? List.copyOf(view.addresses()) : healthy;
    }

    /** Returns the response, which fails with {@code CONNECTION_LOST} if the cluster fences the broker first. */
    public <T> CompletableFuture<T> unlessFenced(BrokerAddress broker, CompletableFuture<T> response) {
        openAttempts.add(broker, response);
        return response;
    }

    /** The broker that reports at the moment, or any. */
    public BrokerAddress liveBroker() {
        BrokerAddress live = current;
        return live != null ? live : anyBroker();
    }

    /** As the other, about the topic that has the name now. */
    public void hint(TopicPartition partition, BrokerError error) {
        TopicRoute topic = view.topic(partition.topic());
        if (topic != null) {
            hint(topic.id(), partition, error);
        }
    }

    /**
     * A broker that does not lead the partition of that topic has said who does, or that it does not know whether it
     * still does.
     */
    public void hint(UUID topicId, TopicPartition partition, BrokerError error) {
        PartitionRoute known = view.route(partition);
        if (error.reason() == ErrorReason.LEASE_EXPIRED && known != null && known.address() != null) {
            doubt(known.address(), () -> {});
        }
        BrokerAddress address = error.hintedAddress();
        long epoch = error.number("leaderEpoch");
        long leader = error.number("leader");
        if (address != null && epoch > 0 && leader > 0) {
            loop.execute(() ->
                    become(view.withLeader(topicId, partition, new PartitionRoute((int) leader, epoch, address))));
        }
    }

    /**
     * A broker may be cut off from the rest of the cluster: what it says about it may be old. Asks another one.
     *
     * @param whenKnown called on the loop after the next report
     */
    public void doubt(BrokerAddress suspect, Runnable whenKnown) {
        loop.execute(() -> {
            awaitingReport.add(whenKnown);
            Attempt now = attempt;
            if (now == null) {
                return;
            }
            boolean again = everDoubted && clocks.nowNanos() - doubtedAtNanos < DOUBT_PAUSE_NANOS;
            // An address that no broker advertises, such as that of a load balancer, may lead to the suspect.
            boolean suspected = now.broker.equals(suspect) || !view.addresses().contains(now.broker);
            if (suspected && !again) {
                candidates.failed(suspect, DOUBTED);
                everDoubted = true;
                doubtedAtNanos = clocks.nowNanos();
                now.close();
                lost(now, DOUBTED);
            } else if (awaitingReport.size() == 1) {
                // Thousands of partitions may doubt a broker at once, and one report answers them all.
                now.watch(watched, 0);
            }
        });
    }

    private void connect() {
        if (closed || attempt != null) {
            return;
        }
        BrokerAddress broker = candidates.next(view.healthyAddresses());
        try {
            network.connectNow(broker);
            Attempt next = new Attempt(broker);
            attempt = next;
            tickAfter(next, 1);
            next.watch(watched, 0);
        } catch (RuntimeException e) {
            attempt = null;
            goOn(broker, BrokerError.of(ErrorReason.UNREACHABLE, "cannot be tried: " + e));
        }
    }

    private void tickAfter(Attempt watchedAttempt, int ticks) {
        watchedAttempt.pendingTicks = ticks;
        nextTick.reset(TimeUnit.MILLISECONDS.toNanos(ticks * TICK_MILLIS));
    }

    private boolean isPingNext() {
        return attempt != null && attempt.pendingTicks == TICKS_BEFORE_PING;
    }

    private void tick() {
        Attempt now = attempt;
        if (now == null || nextTick.isSet()) { // The alarm was set again while this task was queued.
            return;
        }
        now.silentTicks += now.pendingTicks;
        tickAfter(now, 1);
        // Ticks, not time: a process that stood still itself has not had the chance to hear anything.
        long silentMillis = now.silentTicks * TICK_MILLIS;
        long hedgeMillis = connected.isDone() && current == null ? HEDGE_AGAIN_MILLIS : HEDGE_AFTER_MILLIS;
        boolean hedge = silentMillis >= hedgeMillis && candidates.hasAlternativeTo(now.broker);
        if (hedge || silentMillis > SILENT_AFTER_MILLIS) {
            lost(now, silence(now));
            if ((connected.isDone() && !hedge) || overdue.putIfAbsent(now.broker, now) != null) {
                now.close();
            }
        } else if (now.silentTicks >= TICKS_BEFORE_PING && !now.pinged) {
            now.pinged = true;
            if (now.upToDate) {
                now.stream.keepAlive();
            } else {
                now.watch(List.of(), 0);
            }
        }
    }

    private BrokerError silence(Attempt silent) {
        String message = "no response for " + silent.silentTicks * TICK_MILLIS + " ms";
        BrokerError error = network.isConnected(silent.broker)
                ? ConnectionFault.SILENT.error(ErrorReason.UNREACHABLE, "the connection was accepted, but " + message)
                : BrokerError.of(ErrorReason.UNREACHABLE, message);
        return network.explain(silent.broker, error);
    }

    private void lost(Attempt lost, BrokerError why) {
        overdue.remove(lost.broker, lost);
        if (attempt != lost || closed) {
            return;
        }
        attempt = null;
        current = null;
        goOn(lost.broker, why);
    }

    private void goOn(BrokerAddress from, BrokerError why) {
        candidates.failed(from, why);
        BrokerError refusal = candidates.lockOut();
        lockOut = refusal;
        if (refusal != null) {
            connection.become(ClientState.REFUSED, refusal);
            connected.completeExceptionally(refusal.toException());
        } else if (candidates.exhausted() && !why.equals(DOUBTED) && !candidates.anyFailedWith(DOUBTED)) {
            connection.become(ClientState.DISCONNECTED, candidates.summary());
        }
        LOG.debug("metadata stream to {} ended: {}", from, why);
        loop.after(candidates.exhausted() ? backoff.next() : 0, this::connect);
    }

    private void updated(Attempt from, ClusterUpdate update) {
        if (overdue.remove(from.broker, from)) {
            closeAttempt();
            attempt = from;
            from.watch(watched, 0);
        }
        if (attempt != from || closed) {
            return;
        }
        from.silentTicks = 0;
        tickAfter(from, TICKS_BEFORE_PING);
        from.upToDate = from.pinged && update.index() >= view.index();
        from.pinged = false;
        String known = view.clusterId();
        if (!known.isEmpty() && !known.equals(update.clusterId())) {
            from.close();
            String why = "it belongs to cluster " + update.clusterId() + ", not to " + known;
            lost(from, ConnectionFault.OTHER_CLUSTER.error(ErrorReason.UNREACHABLE, why));
            return;
        }
        current = from.broker;
        lockOut = null;
        backoff.reset();
        candidates.succeeded();
        ClusterView before = view;
        become(view.with(update));
        candidates.learn(view.addresses());
        closeOverdue();
        connection.become(ClientState.CONNECTED, null);
        connected.complete(null);
        List<Runnable> reported = List.copyOf(awaitingReport);
        awaitingReport.clear();
        reported.forEach(Runnable::run);
        leaveSickBrokers(before, from);
        leaveIfCutOff(from, update);
    }

    /** A broker that is cut off from the cluster keeps naming itself as a leader, and its fetches are merely idle. */
    private void leaveIfCutOff(Attempt reporter, ClusterUpdate update) {
        reporter.leaderlessReports = update.leaderless() ? reporter.leaderlessReports + 1 : 0;
        if (reporter.leaderlessReports >= MAX_LEADERLESS_REPORTS
                && !watched.isEmpty()
                && view.brokers().size() > 1) {
            reporter.leaderlessReports = 0;
            doubt(reporter.broker, () -> {});
        }
    }

    /** Acts only on changes, so a client that reaches no other broker can keep using a fenced or degraded one. */
    private void leaveSickBrokers(ClusterView before, Attempt reporter) {
        for (BrokerAddress broker : view.brokers().values()) {
            if (view.isFenced(broker) && !before.isFenced(broker) && !broker.equals(reporter.broker)) {
                loop.after(FENCED_GRACE_MILLIS, () -> openAttempts.abandon(broker));
            }
        }
        if (view.isDegraded(reporter.broker)
                && !before.isDegraded(reporter.broker)
                && !view.healthyAddresses().isEmpty()) {
            reporter.close();
            attempt = null;
            current = null;
            connect();
        }
    }

    private void become(ClusterView next) {
        if (next != view) {
            view = next;
            listeners.forEach(listener -> tell(listener, next));
        }
    }

    /** What one listener does with the news must not keep it from the others. */
    private static void tell(Consumer<ClusterView> listener, ClusterView news) {
        try {
            listener.accept(news);
        } catch (RuntimeException | Error e) {
            LOG.error("cannot process a metadata update; this is a bug", e);
        }
    }

    /** What went wrong while nobody answered. */
    public CompletableFuture<ThalwegException> unreachable() {
        CompletableFuture<ThalwegException> answer = new CompletableFuture<>();
        loop.execute(() -> {
            Attempt now = attempt;
            if (now != null && !candidates.hasFailed(now.broker)) {
                candidates.failed(now.broker, silence(now));
            }
            answer.complete(candidates.summary().toException());
        });
        return answer;
    }

    public void close() {
        loop.execute(() -> {
            closed = true;
            closeAttempt();
            closeOverdue();
        });
    }

    private void closeAttempt() {
        if (attempt != null) {
            attempt.close();
            attempt = null;
        }
    }

    private void closeOverdue() {
        overdue.values().forEach(Attempt::close);
        overdue.clear();
    }

    /** One stream to one broker. */
    private final class Attempt {
        private final BrokerAddress broker;
        private final MetadataStream stream;
        private int silentTicks;
        private int pendingTicks;
        private int leaderlessReports;
        private boolean pinged;

        /** Whether the view has a full, current report, and nothing has changed since. */
        private boolean upToDate;

        Attempt(BrokerAddress broker) {
            this.broker = broker;
            this.stream = network.watch(broker, new Events(this));
        }

        void watch(Collection<String> topics, long atLeastIndex) {
            stream.watch(List.copyOf(topics), atLeastIndex);
        }

        void close() {
            stream.close();
        }
    }

    /** Brings what the network calls to the loop. */
    private final class Events implements MetadataStream.Listener {
        private final Attempt attempt;

        Events(Attempt attempt) {
            this.attempt = attempt;
        }

        @Override
        public void onUpdate(ClusterUpdate update) {
            loop.execute(() -> updated(attempt, update));
        }

        @Override
        public void onClosed(BrokerError error) {
            loop.execute(() -> lost(attempt, error));
        }
    }
}
