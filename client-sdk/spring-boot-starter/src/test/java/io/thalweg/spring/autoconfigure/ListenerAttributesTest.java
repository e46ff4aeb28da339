package io.thalweg.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.spring.ThalwegListener;
import io.thalweg.spring.ThalwegListeners;
import io.thalweg.spring.autoconfigure.ListenerFactory.Definition;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Placeholders and expressions in annotations and settings. */
final class ListenerAttributesTest {
    private final OfflineApplication application;

    ListenerAttributesTest() throws IOException {
        application = new OfflineApplication();
    }

    @AfterEach
    void stop() throws IOException {
        application.close();
    }

    public static final class Cache {
        public List<String> regions() {
            return List.of("north", "south");
        }

        @ThalwegListener(
                id = "#{'ca' + 'che'}",
                topics = {
                    "#{__listener.regions()}",
                    "#{'${more}'.split(';')}",
                    "${commas}",
                    "${yaml}",
                    "#{@topic.name()}"
                },
                group = "cache-#{T(java.util.UUID).randomUUID()}",
                ordering = "#{'by-partition'}",
                concurrency = "#{1 + 1}",
                attempts = "#{${tries:2}}",
                backoff = "#{T(java.time.Duration).ofSeconds(1)}",
                deadLetters = "#{__listener.regions()[0]}.dead",
                sendTo = "#{@topic.name()}.out")
        String update(String price) {
            return price;
        }
    }

    public record Topic(String name) {}

    static final class Configured {
        @ThalwegListener(topics = "${topics:orders}", group = "${group:}", concurrency = "${workers:}")
        void on(String order) {}
    }

    private ApplicationContextRunner configured(String setting) {
        return application.runner.withBean("worker", Configured.class).withPropertyValues(setting);
    }

    static final class Queued {
        @ThalwegListener(topics = "mails", queue = "${queue:}", scheduled = "${scheduled:}", ordering = "by-partition")
        void on(String mail) {}
    }

    @Test
    void shouldSwitchToAQueueByPropertyOrAttribute() {
        ApplicationContextRunner runner = application.runner.withBean("worker", Queued.class);
        String rejection = "a queue does not support ordered(BY_PARTITION)";

        assertStartFails(runner.withPropertyValues("thalweg.listener.queue=true"), rejection);
        assertStartFails(runner.withPropertyValues("queue=true"), rejection);
        assertStartFails(runner.withPropertyValues("scheduled=true"), "scheduled requires a queue");
        assertStartFails(runner.withPropertyValues("thalweg.listener.scheduled=true"), "scheduled requires a queue");
        runner.withPropertyValues("thalweg.listener.queue=true", "queue=false")
                .run(context -> assertThat(context).hasNotFailed());
    }

    static final class Mixed {
        @ThalwegListener(topics = "mails", queue = "true")
        void send(String mail) {}

        @ThalwegListener(
                topics = "orders",
                group = "${group:}",
                queue = "${queue:}",
                ordering = "${ordering:}",
                scheduled = "${scheduled:}",
                attempts = "${attempts:}",
                backoff = "${backoff:}",
                handlerTimeout = "${timeout:}",
                deadLetters = "${dead:}",
                concurrency = "2")
        void bill(String order) {}
    }

    private ApplicationContextRunner mixed(String... settings) {
        return application
                .runner
                .withBean("worker", Mixed.class)
                .withPropertyValues("thalweg.listener.group=shop")
                .withPropertyValues(settings);
    }

    @Test
    void shouldApplyTheSettingsOfConsumerGroupsOnlyToThem() {
        mixed(
                        "group=billing",
                        "thalweg.listener.session-timeout=20s",
                        "thalweg.listener.commit-interval=1s",
                        "thalweg.listener.static-id=pod-1")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void shouldPassTheHandlerTimeoutToTheListener() {
        assertStartFails(mixed("group=billing", "thalweg.listener.handler-timeout=0s"), "handlerTimeout must be");
        assertStartFails(mixed("group=billing", "timeout=0s"), "handlerTimeout must be");
    }

    @Test
    void shouldNotRunAQueueWhereExactlyOnceIsRequired() {
        assertStartFails(
                mixed("group=billing", "thalweg.listener.exactly-once=true"), "a queue does not support exactlyOnce");
    }

    @Test
    void shouldRejectAQueueAndAConsumerGroupWithOneName() {
        assertStartFails(mixed(), "cannot be both a queue and a consumer group; give each its own group");
    }

    @Test
    void shouldRejectListenersThatDisagreeOnTheSettingsOfTheirQueue() {
        for (String option : List.of("ordering=none", "scheduled=true", "attempts=2", "backoff=1s", "dead=dead")) {
            assertStartFails(mixed("queue=true", option), "also uses queue shop, but with other values");
        }
        mixed("queue=true", "ordering=by-key")
                .run(context -> assertThat(context).hasNotFailed());
    }

    private static void assertStartFails(ApplicationContextRunner runner, String reason) {
        runner.run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining(reason));
    }

    @Test
    void shouldEvaluateEveryAttribute() {
        application
                .runner
                .withBean("worker", Cache.class)
                .withBean("topic", Topic.class, () -> new Topic("prices"))
                .withPropertyValues("more=a;b", "commas=c, d", "yaml[0]=e", "yaml[1]=f")
                .run(context -> {
                    MethodRig rig = new MethodRig(context, "worker");
                    Definition definition = rig.definitions().get(0);

                    assertThat(context.getBean(ThalwegListeners.class).all()).containsOnlyKeys("cache");
                    assertThat(definition.group()).matches("cache-[-0-9a-f]{36}");
                    assertThat(definition.topics())
                            .containsExactly("north", "south", "a", "b", "c", "d", "e", "f", "prices");
                    assertThat(rig.call("update", "3")).containsExactly("prices.out ada=3");
                });
    }

    @Test
    void shouldEvaluateAGroupFromTheSettings() {
        for (String setting : List.of("group=g#{1+1}", "thalweg.listener.group=g#{1+1}")) {
            configured(setting)
                    .run(context -> assertThat(new MethodRig(context, "worker")
                                    .definitions()
                                    .get(0)
                                    .group())
                            .isEqualTo("g2"));
        }
    }

    @Test
    void shouldNameTheAttributeThatIsWrong() {
        OfflineApplication.assertFails(configured("group=#{@absent.name}"), "group has the expression");
        OfflineApplication.assertFails(configured("group=#{{'a','b'}}"), "group takes one value");
        OfflineApplication.assertFails(configured("topics=#{null}"), "topics takes strings");
        OfflineApplication.assertFails(configured("topics=#{{}}"), "topics is empty");
        OfflineApplication.assertFails(configured("topics=orders-*"), "not a topic name");
        OfflineApplication.assertFails(configured("topics=${absent}"), "absent");
        OfflineApplication.assertFails(configured("workers=many"), "concurrency is 'many'");
    }
}
