package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ClientContractPageTest {
    @Test
    void shouldListExactlyTheScenarios() throws IOException {
        String page = Files.readString(Path.of("../../docs/other-languages.md"));

        assertThat(Pattern.compile("`(should\\w+)`").matcher(page).results().map(match -> match.group(1)))
                .containsExactlyInAnyOrderElementsOf(Stream.of(ClientScenarios.class.getDeclaredMethods())
                        .filter(method -> method.isAnnotationPresent(Test.class))
                        .map(Method::getName)
                        .toList());
    }
}
