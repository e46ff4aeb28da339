package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.retry.Verdict;
import io.thalweg.client.internal.routing.ClusterView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The way to the coordinator of one group or transactional id; asks any broker when it is not known or was wrong.
 * Thread-safe; one per name and client user.
 */
public final class CoordinatorRoute implements RetriedCall.Route {
    private final ClientCore core;
    private final Function<BrokerAddress, CompletableFuture<BrokerAddress>> lookup;
    private final AtomicInteger detours = new AtomicInteger();
    private volatile @Nullable BrokerAddress known;
    private volatile @Nullable BrokerError problem;
    private volatile boolean followed;
    /** The last view that made the route search again. It does so once per view, because the view may be stale. */
    private volatile long distrustedIndex = -1;

    private boolean asking;

    /** The coordinator that failed last. It may be silent, so the next question goes to another broker. */
    private volatile @Nullable BrokerAddress failed;

    public CoordinatorRoute(ClientCore core, String group) {
        this(core, broker -> core.network().groups().findCoordinator(broker, group));
    }

    private CoordinatorRoute(ClientCore core, Function<BrokerAddress, CompletableFuture<BrokerAddress>> lookup) {
        this.core = core;
        this.lookup = lookup;
    }

    public static CoordinatorRoute ofTransactionalId(ClientCore core, String transactionalId) {
        return new CoordinatorRoute(
                core, broker -> core.network().transactions().findCoordinator(broker, transactionalId));
    }

    @Override
    public @Nullable BrokerAddress target() {
        BrokerError refused = problem;
        if (refused != null && endsSearch(refused)) {
            problem = null;
            throw refused.toException();
        }
        BrokerAddress address = known;
        ClusterView view = core.watch().view();
        if (address != null && view.index() > distrustedIndex && (view.isFenced(address) || view.isDegraded(address))) {
            distrustedIndex = view.index();
            failed = address;
            known = null;
            address = null;
        }
        if (address == null) {
            ask();
        }
        return address;
    }

    /**
     * The first question creates the topic of the groups. While a cluster starts, that may fail for want of brokers, or
     * halfway: it passes.
     */
    private static boolean endsSearch(BrokerError error) {
        return switch (error.reason()) {
            case NOT_ENOUGH_BROKERS, INTERNAL -> false;
            default -> Verdict.of(error) == Verdict.GIVE_UP;
        };
    }

    private synchronized void ask() {
        if (asking) {
            return;
        }
        asking = true;
        find().whenComplete((address, failure) -> {
            problem = failure == null ? null : BrokerError.from(failure);
            answered(failure == null ? address : null);
        });
    }

    private CompletableFuture<BrokerAddress> find() {
        try {
            BrokerAddress broker = brokerToAsk();
            return core.watch().unlessFenced(broker, lookup.apply(broker));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private BrokerAddress brokerToAsk() {
        BrokerAddress broker = core.watch().anyBroker();
        if (!broker.equals(failed)) {
            return broker;
        }
        List<BrokerAddress> others = core.watch().preferredBrokers().stream()
                .filter(other -> !other.equals(broker))
                .toList();
        return others.isEmpty() ? broker : others.get(Math.floorMod(detours.getAndIncrement(), others.size()));
    }

    /** Asks a broker other than this silent coordinator who coordinates now. The route stays as it is. */
    public CompletableFuture<BrokerAddress> findBeside(BrokerAddress silent) {
        failed = silent;
        return find();
    }

    /** Goes to that broker from now on. */
    public void moveTo(BrokerAddress coordinator) {
        known = coordinator;
    }

    private synchronized void answered(@Nullable BrokerAddress address) {
        asking = false;
        known = address;
    }

    @Override
    public @Nullable BrokerError problem() {
        return problem;
    }

    /**
     * The coordinator may have moved; an error may say where to. That way is tried at once, but not twice in a row: a
     * broker that cannot begin yet names itself, and two may name each other.
     */
    @Override
    public boolean learn(BrokerError error) {
        if (error.reason() == ErrorReason.FORBIDDEN || error.reason() == ErrorReason.UNAUTHENTICATED) {
            return false; // A search would be refused too, and its answer would fail a later call.
        }
        BrokerAddress hint = error.hintedAddress();
        boolean elsewhere = hint != null && !hint.equals(known) && !followed;
        followed = elsewhere;
        failed = known;
        known = hint;
        if (hint == null) {
            ask();
        }
        return elsewhere;
    }
}
