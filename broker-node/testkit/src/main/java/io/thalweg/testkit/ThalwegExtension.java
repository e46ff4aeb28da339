package io.thalweg.testkit;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * A JUnit 5 and 6 extension that runs a cluster. With {@link ThalwegTest}, or in a static {@code @RegisterExtension}
 * field, the cluster is shared by the whole class. In an instance field, each test gets its own cluster.
 *
 * <p>Tests that share a cluster run sequentially. Before each test, stopped brokers are restarted and the declared
 * topics are emptied. Each test and its setup methods get their own client, which is closed after the test, so that no
 * producer or group member outlives it.
 */
public final class ThalwegExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private final ThalwegClusterBuilder builder;
    private final List<NewTopic> topics;
    private @Nullable ThalwegCluster cluster;
    private @Nullable ThalwegClient testClient;
    /** The class or test that started the cluster, and with which it ends. */
    private String owner = "";

    private boolean used;

    /** Used by JUnit to create the extension for {@link ThalwegTest}. */
    ThalwegExtension() {
        this(ThalwegCluster.builder().brokers(1), List.of());
    }

    private ThalwegExtension(ThalwegClusterBuilder builder, List<NewTopic> topics) {
        this.builder = builder;
        this.topics = new ArrayList<>(topics);
    }

    /** Returns an extension that starts the builder's cluster and creates these topics. */
    public static ThalwegExtension of(ThalwegClusterBuilder cluster, NewTopic... topics) {
        return new ThalwegExtension(Objects.requireNonNull(cluster, "the builder must not be null"), List.of(topics));
    }

    public ThalwegCluster cluster() {
        if (cluster == null) {
            throw new IllegalStateException(
                    "no cluster is running; the field of the extension needs @RegisterExtension");
        }
        return cluster;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        start(context);
    }

    private void start(ExtensionContext context) {
        if (cluster == null) {
            AnnotationSupport.findAnnotation(context.getTestClass(), ThalwegTest.class)
                    .ifPresent(this::configure);
            owner = context.getUniqueId();
            used = false;
            cluster = builder.start();
            topics.forEach(
                    topic -> cluster().client().admin().createTopic(topic).join());
        }
    }

    private void configure(ThalwegTest wanted) {
        builder.brokers(wanted.brokers());
        if (wanted.secure()) {
            builder.secure();
        }
        for (String name : wanted.topics()) {
            topics.add(NewTopic.named(name).partitions(wanted.partitions()));
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        start(context);
        cluster().startBrokers();
        if (used) {
            topics.forEach(this::recreate);
        }
        used = true;
    }

    /** By the client of the test, which then knows the new topic for certain. Committed offsets go with the old one. */
    private void recreate(NewTopic topic) {
        Admin admin = testClient().admin();
        boolean receivesDeadLetters = false;
        try {
            receivesDeadLetters = admin.deleteTopicWithWarnings(topic.name(), true).join().stream()
                    .anyMatch(warning -> warning.contains("writes its dead letters"));
        } catch (CompletionException e) {
            if (ThalwegException.from(e).reason() != ErrorReason.TOPIC_NOT_FOUND) {
                throw e;
            }
        }
        admin.createTopic(receivesDeadLetters ? topic.config(QueueAdmin.ACCEPTS_DEAD_LETTERS, "true") : topic)
                .join();
    }

    private ThalwegClient testClient() {
        if (testClient == null) {
            testClient = cluster().connect();
        }
        return testClient;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (testClient != null) {
            testClient.close();
            testClient = null;
        }
        stopIfOwner(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        stopIfOwner(context);
    }

    private void stopIfOwner(ExtensionContext context) {
        if (cluster != null && owner.equals(context.getUniqueId())) {
            cluster.close();
            cluster = null;
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == ThalwegCluster.class || type == ThalwegClient.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        start(context); // one instance for all tests is constructed before anything else is called
        if (parameter.getParameter().getType() == ThalwegCluster.class) {
            return cluster();
        }
        return context.getTestMethod().isPresent() ? testClient() : cluster().client();
    }
}
