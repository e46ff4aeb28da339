package io.thalweg.spring.autoconfigure;

import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerHealth;
import io.thalweg.spring.ThalwegListeners;
import io.thalweg.spring.autoconfigure.ListenerFactory.Definition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Starts the listeners when all beans are ready, and drains them before any bean is destroyed. */
final class AnnotatedListeners
        implements ThalwegListeners, SmartInitializingSingleton, SmartLifecycle, ExitCodeGenerator {
    private final ListenerBeans beans;
    private final ListenerFactory factory;
    private final FailureExit exit;
    private final List<Definition> definitions = new ArrayList<>();
    private final Map<String, Listener> started = new ConcurrentSkipListMap<>();
    private volatile boolean running;

    AnnotatedListeners(ListenerBeans beans, ListenerFactory factory, ConfigurableApplicationContext context) {
        this.beans = beans;
        this.factory = factory;
        this.exit = new FailureExit(context, () -> getExitCode() != 0);
    }

    @Override
    public void afterSingletonsInstantiated() {
        // Defining may create beans, so it must not hold the lock of this object.
        beans.reportTo(bean -> add(factory.define(bean)));
    }

    /** Adds all listeners of a bean or none, because the container discards a bean whose creation fails. */
    private synchronized void add(List<Definition> ofBean) {
        List<Definition> known = List.copyOf(definitions);
        List<Definition> added = ofBean.stream()
                .filter(definition ->
                        known.stream().noneMatch(other -> other.origin().equals(definition.origin())))
                .toList();
        try {
            for (Definition definition : added) {
                definitions.forEach(other -> requireApart(definition, other));
                definitions.add(definition);
                if (running) {
                    start(definition);
                }
            }
        } catch (RuntimeException e) {
            List<Definition> withdrawn = definitions.subList(known.size(), definitions.size());
            withdrawn.stream()
                    .map(definition -> started.remove(definition.id()))
                    .filter(Objects::nonNull)
                    .forEach(Listener::closeAsync);
            withdrawn.clear();
            throw e;
        }
    }

    private static void requireApart(Definition one, Definition other) {
        if (one.id().equals(other.id())) {
            throw ListenerFactory.wrong(
                    one.id(),
                    new IllegalArgumentException("another listener has the id " + one.id() + "; give each its own"));
        }
        if (!one.group().equals(other.group())) {
            return;
        }
        if (!Collections.disjoint(one.topics(), other.topics())) {
            throw needsOwnGroup(
                    one,
                    other.id() + " reads the same topic in group " + one.group()
                            + ", so each would miss the records of the other");
        }
        if (one.queue().isPresent() != other.queue().isPresent()) {
            throw needsOwnGroup(
                    one,
                    other.id() + " also uses group " + one.group()
                            + ", and a group cannot be both a queue and a consumer group");
        }
        if (!one.queue().equals(other.queue())) {
            throw needsOwnGroup(
                    one,
                    other.id() + " also uses queue " + one.group()
                            + ", but with other values for ordering, scheduled, deadLetters, attempts or backoff,"
                            + " which apply to the whole queue");
        }
    }

    private static IllegalStateException needsOwnGroup(Definition definition, String reason) {
        return ListenerFactory.wrong(
                definition.id(), new IllegalArgumentException(reason + "; give each its own group"));
    }

    @Override
    public Map<String, Listener> all() {
        return Collections.unmodifiableMap(started);
    }

    @Override
    public synchronized void start() {
        running = true;
        for (Definition definition : definitions) {
            Listener former = started.get(definition.id());
            if (former == null || hasEnded(former)) {
                start(definition);
            }
        }
    }

    private void start(Definition definition) {
        Listener listener;
        try {
            listener = definition.starter().get();
        } catch (IllegalArgumentException e) {
            throw ListenerFactory.wrong(definition.id(), e);
        }
        started.put(definition.id(), listener);
        exit.watch(listener);
    }

    private static boolean hasEnded(Listener listener) {
        ListenerHealth.State state = listener.health().state();
        return state == ListenerHealth.State.STOPPED || state == ListenerHealth.State.FAILED;
    }

    @Override
    public int getExitCode() {
        boolean failed = started.values().stream()
                .anyMatch(listener -> listener.health().state() == ListenerHealth.State.FAILED);
        return failed ? 1 : 0;
    }

    @Override
    public void stop() {
        stop(() -> {});
        started.values().forEach(Listener::close);
    }

    @Override
    public synchronized void stop(Runnable whenStopped) {
        running = false;
        CompletableFuture.allOf(
                        started.values().stream().map(Listener::closeAsync).toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, failure) -> whenStopped.run());
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public boolean isAutoStartup() {
        return factory.defaults().autoStartup();
    }
}
