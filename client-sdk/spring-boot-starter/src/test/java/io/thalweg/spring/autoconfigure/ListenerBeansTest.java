package io.thalweg.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.spring.ThalwegListener;
import io.thalweg.spring.ThalwegListeners;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.core.annotation.AliasFor;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.samples.SampleVisits;

/** Each kind of bean and method gets its listeners, or fails with the reason. */
final class ListenerBeansTest {
    private final OfflineApplication application;

    ListenerBeansTest() throws IOException {
        application = new OfflineApplication();
    }

    @AfterEach
    void stop() throws IOException {
        application.close();
    }

    interface Billing {}

    static class CardBilling implements Billing {
        @ThalwegListener(topics = "orders")
        void bill(String order) {}
    }

    static final class Hidden {
        @Bean
        Billing billing() {
            return new CardBilling();
        }
    }

    static final class HiddenPrototype {
        @Bean
        @Scope("prototype")
        Billing billing() {
            return new CardBilling();
        }

        @Bean
        String user(Billing billing) {
            return "user";
        }
    }

    static final class BillingFactory implements FactoryBean<Billing> {
        @Override
        public Billing getObject() {
            return new CardBilling();
        }

        @Override
        public Class<?> getObjectType() {
            return Billing.class;
        }

        @ThalwegListener(topics = "tariffs")
        void configure(String tariff) {}
    }

    @Scope(scopeName = "request", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class PerRequest extends CardBilling {}

    private static Set<String> started(ApplicationContext context) {
        return context.getBean(ThalwegListeners.class).all().keySet();
    }

    private ApplicationContextRunner lazy() {
        return application.runner.withInitializer(
                context -> context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()));
    }

    @Test
    void shouldCreateALazyBeanWhoseTypeShowsItsListener() {
        lazy().withBean("billing", CardBilling.class)
                .run(context -> assertThat(started(context)).containsExactly("billing.bill"));
    }

    @Test
    void shouldFindAListenerInAPackageOfSpring() {
        assertThat(new ListenerAnnotations().of(SampleVisits.class)).hasSize(1);
    }

    @Test
    void shouldStartTheListenerOfALazyBeanWhenItIsCreated() {
        lazy().withUserConfiguration(Hidden.class).run(context -> {
            context.getBean(Billing.class);

            assertThat(started(context)).containsExactly("billing.bill");
        });
    }

    @Test
    void shouldNotStartALateListenerWhileTheOthersAreStopped() {
        lazy().withUserConfiguration(Hidden.class)
                .withPropertyValues("thalweg.listener.auto-startup=false")
                .run(context -> {
                    context.getBean(Billing.class);
                    assertThat(started(context)).isEmpty();

                    context.getBean(ThalwegListeners.class).start();
                    assertThat(started(context)).containsExactly("billing.bill");
                });
    }

    @Test
    void shouldFailTheCreationOfALateBeanEachTimeIfItsListenerIsWrong() {
        lazy().withUserConfiguration(Hidden.class)
                .withBean("first", CardBilling.class)
                .run(context -> {
                    for (int attempt = 0; attempt < 2; attempt++) {
                        assertThatThrownBy(() -> context.getBean("billing")).hasMessageContaining("its own group");
                    }
                    assertThat(started(context)).containsExactly("first.bill");
                });
    }

    @Test
    void shouldStartTheListenersOfAFactoryBeanAndOfItsProduct() {
        application.runner.withBean("billing", BillingFactory.class).run(context -> {
            context.getBean(Billing.class);

            assertThat(started(context)).containsExactly("&billing.configure", "billing.bill");
        });
    }

    @Test
    void shouldRejectBeansThatHaveNoLastingInstance() {
        OfflineApplication.assertFails(
                application.runner.withUserConfiguration(HiddenPrototype.class), "must be a singleton");
        OfflineApplication.assertFails(application.runner.withUserConfiguration(PerRequest.class), "scope request");
    }

    @Retention(RetentionPolicy.RUNTIME)
    @ThalwegListener(topics = "", group = "audit")
    @interface Audited {
        @AliasFor(annotation = ThalwegListener.class)
        String[] topics();
    }

    interface Shipping {
        @ThalwegListener(topics = "parcels", sendTo = "out")
        String ship(String parcel, @Header("count") String count);
    }

    static class Parent {
        @ThalwegListener(topics = "old")
        void replaced(String order) {}

        @ThalwegListener(topics = "inherited")
        void inherited(String order) {}
    }

    static final class Child extends Parent implements Shipping {
        @Override
        @ThalwegListener(topics = "new")
        void replaced(String order) {}

        @Override
        public String ship(String parcel, String count) {
            return parcel + count;
        }

        @ThalwegListener(topics = "a")
        @ThalwegListener(topics = "b")
        @Audited(topics = "c")
        void repeated(String order) {}

        @ThalwegListener(topics = "static", sendTo = "out")
        static String shared(String order) {
            return hidden(order);
        }

        @ThalwegListener(topics = "private", sendTo = "out")
        private static String hidden(String order) {
            return order;
        }
    }

    @Audited(topics = "orders")
    static final class OnTheClass {}

    @Test
    void shouldFindInheritedComposedAndRepeatedAnnotations() {
        application.with(new Child(), rig -> {
            assertThat(rig.definitions())
                    .map(definition ->
                            definition.group() + ":" + definition.topics().get(0))
                    .containsExactlyInAnyOrder(
                            "shop:new",
                            "shop:inherited",
                            "shop:parcels",
                            "shop:a",
                            "shop:b",
                            "audit:c",
                            "shop:static",
                            "shop:private");
            assertThat(rig.call("ship", "box")).containsExactly("out ada=box3");
            assertThat(rig.call("hidden", "tea")).containsExactly("out ada=tea");
        });
        application.assertRejects(new OnTheClass(), "put it on a method");
    }

    interface Handler<T> {
        String handle(T input);
    }

    static class EventHandler implements Handler<Event> {
        @Override
        @ThalwegListener(topics = "orders", sendTo = "out")
        public String handle(Event input) {
            return input.toString();
        }
    }

    static class Relay<T> {
        @ThalwegListener(topics = "lists", sendTo = "out")
        String list(List<? extends T> input) {
            return input.toString();
        }

        @ThalwegListener(topics = "arrays", sendTo = "out")
        List<T> array(T[] input) {
            return List.of(input);
        }

        @ThalwegListener(topics = "records", sendTo = "out")
        String record(ConsumerRecord<String, T> input) {
            return String.valueOf(input.value());
        }
    }

    static final class EventRelay extends Relay<Event> {}

    static final class DeclaredRelay {
        @Bean
        Relay<Event> worker() {
            return new Relay<>();
        }
    }

    static class WithPrivateMethod {
        @ThalwegListener(topics = "orders")
        @SuppressWarnings("unused") // It is called by reflection.
        private void bill(String order) {}
    }

    private static void assertRelaysEvents(MethodRig rig) throws Exception {
        assertThat(rig.call("list", Event.BOTH)).containsExactly("out ada=" + Event.both());
        assertThat(rig.call("array", Event.BOTH)).containsExactly("out ada=" + Event.BOTH);
        assertThat(rig.call("record", Event.PAID)).containsExactly("out ada=Paid[cents=5]");
    }

    @Test
    void shouldTakeTypeArgumentsFromTheSubclassOrTheBeanDefinition() {
        application.with(new EventRelay(), ListenerBeansTest::assertRelaysEvents);
        application
                .runner
                .withUserConfiguration(DeclaredRelay.class)
                .run(context -> assertRelaysEvents(new MethodRig(context, "worker")));
        application.assertRejects(new Relay<Event>(), "type variable T");
    }

    @Test
    void shouldStartOneListenerForAMethodWithABridge() {
        for (Object bean : List.of(new EventHandler(), new ProxyFactory(new EventHandler()).getProxy())) {
            application.with(bean, rig -> {
                assertThat(rig.definitions()).hasSize(1);
                assertThat(rig.call("handle", Event.PAID)).containsExactly("out ada=Paid[cents=5]");
            });
        }
    }

    @Test
    void shouldRejectMethodsThatAProxyCannotDelegate() {
        application.with(
                new WithPrivateMethod(),
                rig -> assertThat(rig.call("bill", "tea")).isEmpty());
        application.assertRejects(new ProxyFactory(new WithPrivateMethod()).getProxy(), "make the method public");
        application.assertRejects(new ProxyFactory(new CardBilling()).getProxy(), "does not expose the method");
    }
}
