package io.thalweg.system.chaos.network;

import io.thalweg.broker.net.FreePorts;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Ports that were free on the loopback address, one for each listener of some brokers. */
final class Ports {
    private final List<Map<Listener, Integer>> brokers = new ArrayList<>();

    private Ports(int size, Iterator<Integer> free) {
        for (int broker = 1; broker <= size; broker++) {
            Map<Listener, Integer> ports = new EnumMap<>(Listener.class);
            for (Listener listener : Listener.values()) {
                ports.put(listener, free.next());
            }
            brokers.add(ports);
        }
    }

    static Ports of(int brokers) {
        return of(brokers, 1).get(0);
    }

    /** Several times as many, all different. */
    static List<Ports> of(int brokers, int times) {
        Iterator<Integer> free =
                FreePorts.find(brokers * Listener.values().length * times).iterator();
        return Stream.generate(() -> new Ports(brokers, free)).limit(times).toList();
    }

    int port(int broker, Listener listener) {
        return Objects.requireNonNull(brokers.get(broker - 1).get(listener));
    }
}
