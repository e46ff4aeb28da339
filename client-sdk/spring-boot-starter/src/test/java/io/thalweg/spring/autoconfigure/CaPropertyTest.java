package io.thalweg.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

final class CaPropertyTest {

    /** The client reads the file before it connects. */
    @ParameterizedTest
    @ValueSource(strings = {"thalweg.security.ca", "thalweg.security.authorities"})
    void shouldReadTheCaFileUnderBothNames(String property, @TempDir Path directory) {
        String file = directory.resolve("missing.crt").toString();
        var source = new MapConfigurationPropertySource(Map.of(property, file, "thalweg.bootstrap", "127.0.0.1:1"));
        ThalwegProperties properties = new Binder(source).bindOrCreate("thalweg", ThalwegProperties.class);

        assertThatThrownBy(new PropertiesConnectionDetails(properties).clientBuilder()::connect)
                .hasMessageContaining(file + " does not exist");
    }
}
