package io.thalweg.deploy;

import io.thalweg.harness.ReleasedList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Values files written for a released Helm chart keep working: its schema accepts every released value and choice. */
final class ReleasedChartValuesTest {
    private static final Path SCHEMA = Overlays.DEPLOY.resolve("helm/thalweg/values.schema.json");

    @Test
    void shouldKeepEveryReleasedValue() throws IOException {
        List<String> values = new ArrayList<>();
        collect("", new JsonMapper().readTree(Files.readString(SCHEMA)), values);

        ReleasedList.assertKept("chart-values", values);
    }

    /** Adds one line for each type and for each choice that a value accepts. */
    private static void collect(String prefix, JsonNode schema, List<String> values) {
        for (var property : schema.path("properties").properties()) {
            String name = prefix + property.getKey();
            JsonNode type = property.getValue().path("type");
            if (type.isString()) {
                values.add(name + " " + type.asString());
            }
            type.forEach(alternative -> values.add(name + " " + alternative.asString()));
            property.getValue().path("enum").forEach(choice -> values.add(name + " = " + choice));
            collect(name + ".", property.getValue(), values);
        }
    }
}
