package io.thalweg.client.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.consumer.ConsumerSettings;
import io.thalweg.client.api.consumer.FetchSettings;
import io.thalweg.client.api.consumer.GroupSettings;
import io.thalweg.client.api.producer.BatchingSettings;
import io.thalweg.client.api.producer.DeliverySettings;
import io.thalweg.client.api.producer.ProducerBuilder;
import io.thalweg.client.api.producer.ProducerSettings;
import java.io.File;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * What a check of binary compatibility lets pass, although it breaks programs when they are compiled again: one more
 * component of a record, one more method to implement, one more case of a sealed type. A release replaces the list
 * with {@code target/shapes.txt}.
 */
final class ReleasedShapesTest {
    private static final Path SOURCES = Path.of("src/main/java");

    /** Public only because the builders pass them to the client. */
    private static final Set<Class<?>> INTERNAL = Set.of(
            BatchingSettings.class,
            ConsumerSettings.class,
            DeliverySettings.class,
            FetchSettings.class,
            GroupSettings.class,
            ProducerSettings.class,
            ProducerBuilder.TransactionalFactory.class);

    @Test
    void shouldKeepWhatUsersConstructMatchOnAndImplement() throws Exception {
        List<String> released = Files.readAllLines(Path.of("src/test/resources/released-shapes.txt"));

        List<String> shapes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(SOURCES.resolve("io/thalweg/client/api"))) {
            for (Path file : files.filter(path -> path.getFileName().toString().matches("[A-Z].*"))
                    .toList()) {
                String name =
                        SOURCES.relativize(file).toString().replace(".java", "").replace(File.separatorChar, '.');
                collect(Class.forName(name), shapes);
            }
        }
        Files.write(Path.of("target/shapes.txt"), new TreeSet<>(shapes));

        assertThat(released)
                .as("see 'How the API grows' in docs/compatibility.md")
                .isNotEmpty()
                .allMatch(line -> shapes.stream().anyMatch(shape -> keeps(line, shape)));
    }

    /** An enum may grow at its end. */
    private static boolean keeps(String released, String now) {
        return now.equals(released) || released.startsWith("enum ") && now.startsWith(released + " ");
    }

    private static void collect(Class<?> type, List<String> shapes) {
        if (!Modifier.isPublic(type.getModifiers()) || INTERNAL.contains(type)) {
            return;
        }
        if (type.isRecord()) {
            shapes.add(
                    line("record", type, Stream.of(type.getRecordComponents()).map(RecordComponent::getName)));
        } else if (type.isEnum()) {
            shapes.add(line("enum", type, Stream.of(type.getEnumConstants()).map(Object::toString)));
        } else if (type.isSealed() && Modifier.isAbstract(type.getModifiers())) {
            shapes.add(line(
                    "sealed",
                    type,
                    Stream.of(type.getPermittedSubclasses())
                            .map(Class::getSimpleName)
                            .sorted()));
        } else if (type.isInterface()) {
            shapes.add(line(
                    "interface",
                    type,
                    Stream.of(type.getMethods())
                            .filter(method -> Modifier.isAbstract(method.getModifiers()))
                            .map(Method::getName)
                            .sorted()));
        }
        Stream.of(type.getDeclaredClasses()).forEach(nested -> collect(nested, shapes));
    }

    private static String line(String kind, Class<?> type, Stream<String> parts) {
        String name = type.getName().replace("io.thalweg.client.api.", "");
        return (kind + " " + name + ": " + parts.collect(Collectors.joining(" "))).strip();
    }
}
