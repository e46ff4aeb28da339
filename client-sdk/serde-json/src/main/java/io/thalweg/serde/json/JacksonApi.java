package io.thalweg.serde.json;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotationMap;
import tools.jackson.databind.introspect.ClassIntrospector;

/** The calls to Jackson 3 that differ from those of Jackson 2 by more than a name. */
final class JacksonApi {
    private JacksonApi() {}

    static BeanDescription describe(SerializationConfig config, JavaType type) {
        ClassIntrospector introspector = config.classIntrospectorInstance().forOperation(config);
        return introspector.introspectForSerialization(type, introspector.introspectClassAnnotations(type));
    }

    static AnnotationMap annotationsOf(AnnotatedMember member) {
        return AnnotationMap.of(member.annotations().toList());
    }

    static Collection<String> propertyNames(JsonNode object) {
        return object.propertyNames();
    }

    /** Returns a new, mutable set. */
    static Set<String> ignoredProperties(DeserializationConfig config, BeanDescription bean) {
        Set<String> ignored = new HashSet<>(bean.getIgnoredPropertyNames());
        var ignorals = config.getDefaultPropertyIgnorals(bean.getBeanClass(), bean.getClassInfo());
        if (ignorals != null) {
            ignored.addAll(ignorals.findIgnoredForDeserialization());
        }
        return ignored;
    }
}
