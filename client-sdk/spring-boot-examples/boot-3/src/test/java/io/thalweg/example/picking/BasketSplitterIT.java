package io.thalweg.example.picking;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Profile;
import io.thalweg.example.picking.BasketSplitter.Item;
import io.thalweg.spring.ThalwegConnectionDetails;
import io.thalweg.spring.ThalwegListener;
import io.thalweg.spring.ThalwegListeners;
import io.thalweg.spring.ThalwegTemplate;
import io.thalweg.spring.autoconfigure.ThalwegAutoConfiguration;
import io.thalweg.testkit.ThalwegCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext;

/** Against a broker with TLS, as a user with few rights. */
@SpringBootTest(properties = "thalweg.listener.static-id=pod-0")
@DirtiesContext
final class BasketSplitterIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String PASSWORD = "tea-and-two-cups";

    @Test
    void shouldSplitBasketsUntilOneCannotBeRead(
            @Autowired ThalwegTemplate<String, Object> template,
            @Autowired Warehouse warehouse,
            @Autowired ThalwegListeners listeners,
            @Autowired HealthIndicator thalwegHealthIndicator,
            @Autowired MeterRegistry meters) {
        assertThat(SpringBootVersion.getVersion()).startsWith("3.5.");

        template.sendAndWait("baskets", "ada", List.of(new Item("tea", 2), new Item("cup", 1)));

        await().atMost(PATIENCE).until(() -> warehouse.picks.size() == 2);
        assertThat(warehouse.picks).contains("{\"article_number\":\"tea\",\"count\":2}");
        await().atMost(PATIENCE)
                .until(() -> thalwegHealthIndicator.health().getStatus().equals(Status.UP));

        template.sendAndWait("baskets", "bob", "no JSON");

        await().atMost(PATIENCE).until(listeners.get("splitter").stopped()::isCompletedExceptionally);
        assertThat(thalwegHealthIndicator.health().getStatus()).isEqualTo(Status.DOWN);
        assertThat(thalwegHealthIndicator.health().toString()).contains("FAILED", "no dead-letter topic");
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            assertThat(meters.get("thalweg.listener.handler")
                            .tag("group", "picking")
                            .timer()
                            .count())
                    .isOne();
            assertThat(meters.get("thalweg.process")
                            .tag("messaging.destination.name", "baskets")
                            .timer()
                            .count())
                    .isOne();
        });
    }

    @Test
    void shouldGetInWithEachCredentialOfTheSettings(@Autowired ThalwegCluster cluster, @TempDir Path folder)
            throws IOException {
        Path token = Path.of(Objects.requireNonNull(
                Profile.read(cluster.profile("shop")).values().get(Profile.TOKEN_FILE)));
        Path password = Files.writeString(folder.resolve("password"), PASSWORD);
        ApplicationContextRunner trusting = application()
                .withPropertyValues(
                        "thalweg.bootstrap=" + cluster.bootstrap(), "thalweg.security.authorities=" + cluster.ca());

        assertGetsIn(trusting, "token-file=" + token);
        assertGetsIn(trusting, "token=" + Files.readString(token).strip());
        assertGetsIn(trusting, "user=shop", "password=" + PASSWORD);
        assertGetsIn(trusting, "user=shop", "password-file=" + password);
        assertGetsIn(trusting, cluster.certificate("shop").dispatch(new CertificateSettings()));
        assertGetsIn(application().withPropertyValues("thalweg.profile=" + cluster.profile("shop")), "tls=true");
    }

    private static ApplicationContextRunner application() {
        return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ThalwegAutoConfiguration.class));
    }

    private static void assertGetsIn(ApplicationContextRunner application, String... security) {
        String[] settings = Stream.of(security).map("thalweg.security."::concat).toArray(String[]::new);
        application.withPropertyValues(settings).run(context -> {
            Admin admin = context.getBean(ThalwegClient.class).admin();
            assertThat(admin.describeTopic("baskets")).succeedsWithin(PATIENCE);
        });
    }

    private static final class CertificateSettings implements Credentials.Handler<String[]> {
        @Override
        public String[] onCertificate(Path certificate, Path key) {
            return new String[] {"certificate=" + certificate, "key=" + key};
        }

        @Override
        public String[] onToken(Supplier<String> token, Duration reuse) {
            throw new AssertionError("no certificate");
        }

        @Override
        public String[] onPassword(String user, Supplier<String> password) {
            throw new AssertionError("no certificate");
        }
    }

    @TestConfiguration(proxyBeanMethods = false)
    static class Warehouse {
        final List<String> picks = new CopyOnWriteArrayList<>();

        @Bean
        ThalwegCluster cluster() {
            ThalwegCluster cluster = ThalwegCluster.builder()
                    .brokers(1)
                    .user(NewUser.named("shop").password(PASSWORD))
                    .rules(
                            AccessRule.allow("shop", Operation.READ, Resource.groupPrefix("picking")),
                            AccessRule.allow("shop", Operation.READ, Resource.topic("*")),
                            AccessRule.allow("shop", Operation.WRITE, Resource.topic("*")))
                    .start();
            Stream.of("baskets", "picks")
                    .forEach(topic -> cluster.client()
                            .admin()
                            .createTopic(NewTopic.named(topic))
                            .join());
            return cluster;
        }

        @Bean
        ThalwegConnectionDetails connection(ThalwegCluster cluster) {
            return () -> ThalwegClient.builder().profile(cluster.profile("shop"));
        }

        @ThalwegListener(topics = "picks", group = "picking-test", deadLetters = "may-not-be-created")
        void onPick(String json) {
            picks.add(json);
        }
    }
}
