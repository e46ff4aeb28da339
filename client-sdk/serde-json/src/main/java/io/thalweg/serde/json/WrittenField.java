package io.thalweg.serde.json;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.util.ClassUtil;

/** A property that Jackson writes, and the field that stores it. A property without a field is computed. */
record WrittenField(BeanPropertyDefinition property, AnnotatedField field) {
    private static final Pattern FIELD_PREFIX = Pattern.compile("^(is|m)(?=\\p{Lu})");

    /** Kotlin appends a hash to the getter of a value class. */
    private static final Pattern DECORATION = Pattern.compile("_|-.*");

    static List<WrittenField> of(SerializationConfig config, JavaType type) {
        BeanDescription bean;
        List<BeanPropertyDefinition> written;
        try {
            bean = JacksonApi.describe(config, type);
            written = bean.findProperties().stream()
                    .filter(property -> property.getAccessor() != null)
                    .toList();
        } catch (IllegalArgumentException e) {
            return List.of(); // A class with conflicting getters cannot be written, but may be read.
        }
        List<AnnotatedField> unclaimed = new ArrayList<>(stateOf(config, bean.getClassInfo()));
        written.forEach(property -> unclaimed.remove(property.getField()));
        List<WrittenField> fields = new ArrayList<>();
        for (BeanPropertyDefinition property : written) {
            Optional.ofNullable(property.getField())
                    .or(() -> unclaimed.stream()
                            .filter(field -> isNamedAfter(field, property))
                            .findFirst())
                    .filter(field -> !ClassUtil.isJDKClass(field.getDeclaringClass()))
                    .ifPresent(field -> fields.add(new WrittenField(property, field)));
        }
        return List.copyOf(fields);
    }

    /** Returns the instance fields that are neither transient nor ignored. */
    static List<AnnotatedField> stateOf(SerializationConfig config, AnnotatedClass type) {
        return StreamSupport.stream(type.fields().spliterator(), false)
                .filter(field -> !Modifier.isTransient(field.getModifiers()))
                .filter(field -> !config.getAnnotationIntrospector().hasIgnoreMarker(config, field))
                .toList();
    }

    /** Jackson links neither the field {@code isPaid} to {@code isPaid()}, nor {@code _id} to {@code getId()}. */
    private static boolean isNamedAfter(AnnotatedField field, BeanPropertyDefinition property) {
        String name = normalize(property.getInternalName());
        return name.equals(normalize(field.getName()))
                || name.equals(normalize(FIELD_PREFIX.matcher(field.getName()).replaceFirst("")));
    }

    private static String normalize(String name) {
        return DECORATION.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }

    String name() {
        return property.getName();
    }

    /** Whether a parameter or a builder's method with this name stands for the field. */
    boolean isSetBy(String mutator) {
        return normalize(mutator).equals(normalize(field.getName()));
    }

    /** Whether the property has a setter or a public field that is not final, and is not marked as read-only. */
    boolean isSettable() {
        JsonProperty marked = property.getAccessor().getAnnotation(JsonProperty.class);
        boolean readOnly = marked != null && marked.access() == JsonProperty.Access.READ_ONLY;
        return !readOnly && (property.hasSetter() || (field.isPublic() && !Modifier.isFinal(field.getModifiers())));
    }

    /** False if the getter converts the field to another type, so that the written value may mean something else. */
    boolean hasWrittenType() {
        JavaType stored = field.getType();
        JavaType written = property.getAccessor().getType();
        if (written.hasRawClass(Optional.class) && !stored.hasRawClass(Optional.class)) {
            written = written.containedTypeOrUnknown(0);
        }
        if (stored.isContainerType() && written.isContainerType()) {
            return stored.isMapLikeType() == written.isMapLikeType()
                    && boxed(written.getContentType()).isAssignableFrom(boxed(stored.getContentType()));
        }
        return boxed(written).isAssignableFrom(boxed(stored));
    }

    private static Class<?> boxed(JavaType type) {
        return type.isPrimitive() ? ClassUtil.wrapperType(type.getRawClass()) : type.getRawClass();
    }

    /** Returns the field with the annotations of the whole property, which Jackson has merged into the accessor. */
    AnnotatedField annotatedField() {
        return property.hasField() ? field.withAnnotations(JacksonApi.annotationsOf(property.getAccessor())) : field;
    }
}
