package io.thalweg.spring.autoconfigure;

import io.thalweg.harness.ReleasedList;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An unknown property stops an application from starting, so every released property must still exist. */
final class ReleasedPropertiesTest {

    @Test
    void shouldKeepEveryReleasedProperty() throws IOException {
        List<String> properties = new ArrayList<>();
        collect("thalweg", ThalwegProperties.class, properties);

        ReleasedList.assertKept("properties", properties);
    }

    private static void collect(String name, Class<?> type, List<String> properties) {
        if (!type.isRecord()) {
            properties.add(name);
            return;
        }
        for (RecordComponent component : type.getRecordComponents()) {
            collect(name + "." + component.getName(), component.getType(), properties);
        }
    }
}
