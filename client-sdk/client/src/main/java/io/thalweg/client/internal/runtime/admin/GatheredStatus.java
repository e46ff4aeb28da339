package io.thalweg.client.internal.runtime.admin;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.access.AccessStatus;
import io.thalweg.client.api.access.BrokerSecurity;
import io.thalweg.client.api.access.ObservedRefusal;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Timeouts;
import io.thalweg.client.internal.runtime.port.AccessCalls;
import io.thalweg.client.internal.runtime.port.AccessCalls.BrokerStatus;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sums what the brokers have observed: each knows only the calls that it got. Thread-safe. */
final class GatheredStatus {

    /** A broker itself waits 2.5 s for one that does not answer. */
    private static final long ANSWER_SECONDS = 6;

    private final AccessStatus first;
    private final Map<Integer, AccessStatus> byBroker = new ConcurrentHashMap<>();

    private record Key(
            String user,
            @Nullable Operation operation,
            @Nullable Resource resource) {}

    GatheredStatus(BrokerStatus first) {
        this.first = first.status();
        add(first);
    }

    CompletableFuture<AccessStatus> askOthers(ClientCore core) {
        Map<Integer, BrokerAddress> addresses = core.watch().view().brokers();
        CompletableFuture<?>[] asked = first.brokers().stream()
                .filter(broker -> broker.answered() && !byBroker.containsKey(broker.brokerId()))
                .map(broker -> addresses.get(broker.brokerId()))
                .filter(Objects::nonNull)
                .map(address -> ask(core, address).thenAccept(this::add))
                .toArray(CompletableFuture<?>[]::new);
        return Timeouts.orTimeout(CompletableFuture.allOf(asked), ANSWER_SECONDS, TimeUnit.SECONDS)
                .handle((all, failure) -> sum());
    }

    /** Twice: the first attempt may only find out that the connection or the session has ended. */
    private static CompletableFuture<BrokerStatus> ask(ClientCore core, BrokerAddress broker) {
        AccessCalls calls = core.network().access();
        return calls.status(broker).exceptionallyCompose(failure -> calls.status(broker));
    }

    void add(BrokerStatus answer) {
        byBroker.put(answer.brokerId(), answer.status());
    }

    AccessStatus sum() {
        Map<Integer, AccessStatus> answers = new TreeMap<>(byBroker);
        Map<Key, ObservedRefusal> sums = new LinkedHashMap<>();
        for (AccessStatus status : answers.values()) {
            for (ObservedRefusal seen : status.observed()) {
                sums.merge(new Key(seen.user(), seen.operation(), seen.resource()), seen, GatheredStatus::plus);
            }
        }
        return new AccessStatus(
                first.mode(),
                first.featureLevel(),
                first.brokers(),
                first.counts(),
                sums.values().stream()
                        .sorted(Comparator.comparingLong(ObservedRefusal::count).reversed())
                        .toList(),
                answers.values().stream()
                        .mapToLong(AccessStatus::observedDropped)
                        .sum(),
                first.brokers().stream()
                        .map(BrokerSecurity::brokerId)
                        .filter(id -> !answers.containsKey(id))
                        .toList());
    }

    private static ObservedRefusal plus(ObservedRefusal one, ObservedRefusal other) {
        ObservedRefusal last = one.last().isAfter(other.last()) ? one : other;
        return new ObservedRefusal(
                last.user(),
                last.operation(),
                last.resource(),
                one.count() + other.count(),
                last.last(),
                last.address());
    }
}
