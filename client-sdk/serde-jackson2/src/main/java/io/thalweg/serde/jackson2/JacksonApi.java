package io.thalweg.serde.jackson2;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotationMap;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** The calls to Jackson 2 that differ from those of Jackson 3 by more than a name. */
final class JacksonApi {
    private JacksonApi() {}

    static BeanDescription describe(SerializationConfig config, JavaType type) {
        return config.introspect(type);
    }

    static AnnotationMap annotationsOf(AnnotatedMember member) {
        return member.getAllAnnotations();
    }

    static Collection<String> propertyNames(JsonNode object) {
        Set<String> names = new HashSet<>();
        object.fieldNames().forEachRemaining(names::add);
        return names;
    }

    /** Returns a new, mutable set. */
    static Set<String> ignoredProperties(DeserializationConfig config, BeanDescription bean) {
        return new HashSet<>(bean.getIgnoredPropertyNames());
    }
}
