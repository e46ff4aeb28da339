package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.producer.BufferFull;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerBuilder;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.client.internal.batching.Murmur2Partitioner;
import io.thalweg.client.testing.FakeProducer;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The API page has every method of the main types, and every setting with the default that the builder has. */
final class ApiPageTest {
    private static final Path PAGE = Path.of("../../docs/client.md");
    private static final Pattern ROW = Pattern.compile("^\\| `(\\w+)` \\| ([^|]*) \\|", Pattern.MULTILINE);

    /** Its default depends on another setting, so only what is built tells. */
    private static boolean idempotentByDefault() {
        AtomicBoolean idempotent = new AtomicBoolean();
        new ProducerBuilder<String, String>(
                        Serdes.string(),
                        Serdes.string(),
                        new Murmur2Partitioner(),
                        settings -> {
                            idempotent.set(settings.delivery().idempotent());
                            return FakeProducer.of(Serdes.string(), Serdes.string());
                        },
                        (_, _, _) -> {
                            throw new AssertionError("not transactional");
                        })
                .build();
        return idempotent.get();
    }

    @Test
    void shouldShowEverySettingWithItsDefault() throws Exception {
        try (FakeCluster cluster = FakeCluster.start(1);
                var client = ThalwegClient.connect(cluster.bootstrap())) {
            assertShown(ThalwegClientBuilder.class, ThalwegClient.builder());
            assertShown(ProducerBuilder.class, client.producer(Serdes.string(), Serdes.string()));
            assertShown(ConsumerBuilder.class, client.consumer(Serdes.string(), Serdes.string()));
            assertShown(ListenerBuilder.class, client.listener(Serdes.string(), Serdes.string()));
        }
    }

    private static void assertShown(Class<?> type, Object builder) throws Exception {
        Map<String, String> shown = ROW.matcher(section(type))
                .results()
                .collect(Collectors.toMap(
                        row -> row.group(1), row -> row.group(2).replace("`", "")));

        assertThat(shown).containsExactlyInAnyOrderEntriesOf(defaults(type, builder));
    }

    @ParameterizedTest
    @ValueSource(classes = {ThalwegClient.class, Producer.class, Consumer.class})
    void shouldNameEveryMethod(Class<?> type) throws IOException {
        List<String> methods = Stream.of(type.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .map(method -> "`" + method.getName() + "(")
                .toList();

        assertThat(section(type)).contains(methods);
    }

    private static String section(Class<?> type) throws IOException {
        return Files.readString(PAGE)
                .split("\n#+ " + type.getSimpleName() + "\n")[1]
                .split("\n#")[0];
    }

    private static Map<String, String> defaults(Class<?> type, Object builder) throws ReflectiveOperationException {
        Map<String, String> defaults = new TreeMap<>();
        for (Method method : type.getMethods()) {
            if (method.getReturnType() == type) {
                defaults.put(method.getName(), defaultOf(builder, method.getName()));
            }
        }
        return defaults;
    }

    private static String defaultOf(Object builder, String setting) throws ReflectiveOperationException {
        return switch (setting) {
            case "closeTimeout" -> text(ThalwegClient.builder().settings().closeTimeout());
            case "idempotent" -> text(idempotentByDefault());
            case "profile" -> field(builder, "credentials");
            case "ordered" -> field(builder, "ordering");
            case "intercept" -> field(builder, "interceptors");
            case "onStateChange" -> field(builder, "stateListeners");
            case "autoCommit" -> field(builder, "autoCommitInterval");
            case "batchSize" -> Long.parseLong(field(builder, setting)) / 1024 + " KiB";
            case "bufferMemory" -> Long.parseLong(field(builder, setting)) / (1 << 20) + " MiB";
            default -> field(builder, setting);
        };
    }

    private static String field(Object builder, String name) throws ReflectiveOperationException {
        Field field = builder.getClass().getDeclaredField(name);
        field.setAccessible(true);
        Object value = field.get(builder);
        return value == null || text(value).isEmpty() ? "none" : text(value);
    }

    private static String text(Object value) throws ReflectiveOperationException {
        if (value instanceof Retry) {
            return field(value, "attempts") + " attempts, " + field(value, "firstDelay") + " to "
                    + field(value, "maxDelay") + " apart";
        }
        if (value instanceof Duration time) {
            return time.toMillis() % 1_000 == 0 ? time.toSeconds() + " s" : time.toMillis() + " ms";
        }
        if (value instanceof BufferFull full) {
            return "block(" + text(full.maxWait()) + ")";
        }
        if (value instanceof Collection<?> all) {
            return all.stream().map(Object::toString).collect(Collectors.joining(","));
        }
        if (value instanceof Murmur2Partitioner) {
            return "murmur2";
        }
        return value.equals(InstantSource.system()) ? "system" : value.toString();
    }
}
