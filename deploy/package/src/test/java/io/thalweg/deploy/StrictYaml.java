package io.thalweg.deploy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import java.util.List;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Reads YAML into the models of Kubernetes and rejects fields that they do not have. The models take any field by a
 * setter for the rest, which is switched off here.
 */
public final class StrictYaml {

    // Shared: a new mapper looks at the hundreds of classes of a model again.
    private static final YAMLMapper YAML = YAMLMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();
    private static final com.fasterxml.jackson.databind.ObjectMapper MODELS =
            new com.fasterxml.jackson.databind.ObjectMapper().setAnnotationIntrospector(new NoRest());

    private static final class NoRest extends JacksonAnnotationIntrospector {

        @Override
        public Boolean hasAnySetter(Annotated annotated) {
            return false;
        }
    }

    JsonNode tree(String text) {
        return YAML.readTree(text);
    }

    List<JsonNode> trees(String text) {
        try (MappingIterator<JsonNode> documents =
                YAML.readerFor(JsonNode.class).readValues(text)) {
            return documents.readAll();
        }
    }

    public <T> T model(JsonNode document, Class<T> type) throws JsonProcessingException {
        return MODELS.readValue(document.toString(), type);
    }
}
