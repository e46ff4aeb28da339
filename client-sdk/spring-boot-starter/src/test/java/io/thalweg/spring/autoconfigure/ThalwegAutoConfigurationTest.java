package io.thalweg.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.listener.ListenerHealth;
import io.thalweg.client.api.producer.Keyless;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serializer;
import io.thalweg.spring.ThalwegClientCustomizer;
import io.thalweg.spring.ThalwegConnectionDetails;
import io.thalweg.spring.ThalwegListener;
import io.thalweg.spring.ThalwegListeners;
import io.thalweg.spring.ThalwegSerdes;
import io.thalweg.spring.health.Boot3HealthAutoConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;

/** The starter while no broker answers. The two example applications try it with one. */
final class ThalwegAutoConfigurationTest {
    private final ServerSocket silent;
    private final ApplicationContextRunner application;

    ThalwegAutoConfigurationTest() throws IOException {
        silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
        application = OfflineApplication.withoutEnvironment()
                .withConfiguration(
                        AutoConfigurations.of(ThalwegAutoConfiguration.class, Boot3HealthAutoConfiguration.class))
                .withPropertyValues(
                        "spring.application.name=shop", "thalweg.bootstrap=127.0.0.1:" + silent.getLocalPort());
    }

    @AfterEach
    void stop() throws IOException {
        silent.close();
    }

    record Order(long id) {}

    static final class Worker {
        @ThalwegListener(topics = "orders", concurrency = "${workers:1}")
        void bill(Order order) {}
    }

    static final class Asynchronous {
        @ThalwegListener(topics = "orders", sendTo = "invoices")
        CompletableFuture<String> bill(String order) {
            return CompletableFuture.completedFuture(order);
        }
    }

    static final class WithoutTopicForResult {
        @ThalwegListener(topics = "orders")
        String bill(String order) {
            return order;
        }
    }

    interface Billing {
        void bill(String order);
    }

    static class Proxied implements Billing {
        final List<String> calls = new ArrayList<>();

        @Override
        @ThalwegListener(topics = "orders", concurrency = "1")
        public void bill(String order) {
            calls.add(order);
        }
    }

    static class WithFinalMethod {
        @ThalwegListener(topics = "orders")
        final void bill(String order) {}
    }

    @Scope(scopeName = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Scoped extends Proxied {}

    static final class OwnFormat {
        @Bean
        Serde<Order> orders() {
            return Serde.of((topic, order) -> new byte[] {(byte) order.id()}, (topic, data) -> new Order(data.get()));
        }
    }

    private ApplicationContextRunner worker(String... settings) {
        return application.withBean("worker", Worker.class).withPropertyValues(settings);
    }

    private static void assertFails(ApplicationContextRunner runner, String words) {
        runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(words));
    }

    @Test
    void shouldStartStopAndStartAgainWhileTheClusterIsAway() {
        worker("thalweg.listener.session-timeout=5m").run(context -> {
            ThalwegListeners listeners = context.getBean(ThalwegListeners.class);
            assertThat(context.getBean(HealthIndicator.class).health().getStatus())
                    .isEqualTo(Status.DOWN);

            context.stop();
            assertThat(listeners.get("worker.bill").health().state()).isEqualTo(ListenerHealth.State.STOPPED);

            context.start();
            assertThat(listeners.get("worker.bill").health().state()).isEqualTo(ListenerHealth.State.STARTING);
        });
    }

    @Test
    void shouldAcceptTheProxyAndKeylessSettings() {
        ThalwegClientCustomizer check = builder -> assertThat(builder).hasFieldOrPropertyWithValue("useProxy", false);

        application
                .withPropertyValues("thalweg.use-proxy=false", "thalweg.producer.keyless=round-robin")
                .withBean(ThalwegClientCustomizer.class, () -> check)
                .run(context -> assertThat(context.getBean(ThalwegProperties.class)
                                .producer()
                                .keyless())
                        .isEqualTo(Keyless.ROUND_ROBIN));
    }

    @Test
    void shouldStartNoListenerWithoutAutoStartup() {
        worker("thalweg.listener.auto-startup=false")
                .run(context -> assertThat(
                                context.getBean(ThalwegListeners.class).all())
                        .isEmpty());
    }

    @Test
    void shouldSayWhatIsWrongWithTheSettings() {
        assertFails(worker("thalweg.fail-fast=true", "thalweg.connect-timeout=10ms"), "RetriableException");
        assertFails(worker("thalweg.rack=" + "x".repeat(257)), "rack must have at most");
        assertFails(worker("thalweg.listener.concurency=3"), "concurency");
        assertFails(worker("thalweg.security.user=ada"), "set thalweg.security.password");
        assertFails(worker("workers=0"), "worker.bill: concurrency must be");
    }

    @Test
    void shouldRefuseMethodsThatWouldLoseRecords() {
        assertFails(application.withBean(Asynchronous.class), "must not be asynchronous");
        assertFails(application.withBean(WithoutTopicForResult.class), "name its topic with sendTo");
        assertFails(worker().withBean("second", Worker.class), "give each its own group");
    }

    @Test
    void shouldAskForAFormatWithoutJackson() {
        assertFails(
                worker().withClassLoader(new FilteredClassLoader("tools.jackson", "com.fasterxml")),
                "declare a Serde bean");
    }

    @Test
    void shouldPreferTheSerdeOfTheApplicationToJson() {
        application.withUserConfiguration(OwnFormat.class).run(context -> {
            Serializer<Object> serializer = context.getBean(ThalwegSerdes.class).serializer();

            assertThat(serializer.serialize("orders", new Order(7))).containsExactly(7);
            assertThat(serializer.serialize("orders", "text")).asString().isEqualTo("text");
            assertThat(serializer.serialize("orders", List.of(1, 2))).asString().isEqualTo("[1,2]");
        });
    }

    @Test
    void shouldFindAMethodBehindAProxyAndCallItThroughTheAdvice() {
        for (boolean subclass : List.of(false, true)) {
            Proxied target = new Proxied();
            ProxyFactory proxies = new ProxyFactory(target);
            proxies.setProxyTargetClass(subclass);
            proxies.addAdvice((MethodBeforeAdvice) (method, arguments, bean) -> target.calls.add("advice"));
            Billing proxy = (Billing) proxies.getProxy();

            application.withBean("billing", Billing.class, () -> proxy).run(context -> {
                assertThat(context.getBean(ThalwegListeners.class).all()).containsOnlyKeys("billing.bill");
                new MethodRig(context, "billing").call("bill", "tea");
            });

            assertThat(target.calls).containsExactly("advice", "tea");
        }
    }

    @Test
    void shouldStartOneListenerForAScopedProxy() {
        application
                .withUserConfiguration(Scoped.class)
                .run(context -> assertThat(
                                context.getBean(ThalwegListeners.class).all())
                        .hasSize(1));
    }

    @Test
    void shouldRefuseMethodsThatCannotBeCalledOnTheirBean() {
        Object proxy = new ProxyFactory(new WithFinalMethod()).getProxy();

        assertFails(application.withBean("billing", Object.class, () -> proxy), "remove final");
        assertFails(
                application.withBean(Worker.class, Worker::new, bean -> bean.setScope("prototype")),
                "must be a singleton");
    }

    @Test
    void shouldPreferAServiceConnectionToTheSettings() {
        ThalwegConnectionDetails connection =
                () -> ThalwegClient.builder().bootstrap("127.0.0.1:" + silent.getLocalPort());

        application
                .withPropertyValues("thalweg.bootstrap=no:address", "thalweg.security.user=incomplete")
                .withBean(ThalwegConnectionDetails.class, () -> connection)
                .run(context -> assertThat(context).hasSingleBean(ThalwegClient.class));
    }

    @Test
    void shouldFollowTheDefaultOfHealthIndicators() {
        application
                .withPropertyValues("management.health.defaults.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(HealthIndicator.class));
    }
}
