package io.thalweg.spring;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ReflectionUtils;

/**
 * Infers the type arguments of a value from its content, where they affect the JSON. Jackson writes the type id of an
 * element only if it knows the element type, so an {@code ArrayList} of {@code Paid} and {@code Refunded} must be
 * serialized as {@code List<Event>}. A value without polymorphic content has just its class.
 */
final class RuntimeTypes {
    /** Jackson 2 and 3 share this annotation. It is matched by name, because the application may have neither. */
    private static final String TYPE_INFO = "com.fasterxml.jackson.annotation.JsonTypeInfo";
    /** Also ends the search in a value that contains itself. */
    private static final int MAX_DEPTH = 6;

    private static final ResolvableType ANY = ResolvableType.forClass(Object.class);
    private static final ClassValue<List<Class<?>>> POLYMORPHIC_SUPERTYPES = new ClassValue<>() {
        @Override
        protected List<Class<?>> computeValue(Class<?> type) {
            return MergedAnnotations.from(type, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream(TYPE_INFO)
                    .<Class<?>>map(annotation -> (Class<?>) Objects.requireNonNull(annotation.getSource()))
                    .toList();
        }
    };

    private RuntimeTypes() {}

    static Type of(Object value) {
        if (value.getClass().getTypeParameters().length == 0
                && !(value instanceof Collection || value instanceof Map)) {
            return value.getClass();
        }
        ResolvableType inferred = withArguments(List.of(value), MAX_DEPTH);
        return inferred.equals(ANY) ? value.getClass() : inferred.getType();
    }

    /** Returns a type of all the values that gives them their type ids, or {@code ANY} if they need none. */
    private static ResolvableType common(Stream<?> content, int depth) {
        List<?> values = content.filter(Objects::nonNull).toList();
        if (values.isEmpty() || depth == 0) {
            return ANY;
        }
        ResolvableType generic = withArguments(values, depth - 1);
        if (!generic.equals(ANY)) {
            return generic;
        }
        return POLYMORPHIC_SUPERTYPES.get(values.get(0).getClass()).stream()
                .filter(base -> values.stream().allMatch(base::isInstance))
                .findFirst()
                .map(ResolvableType::forClass)
                .orElse(ANY);
    }

    private static ResolvableType withArguments(List<?> values, int depth) {
        Class<?> first = values.get(0).getClass();
        for (Class<?> container : List.of(List.class, Set.class, Collection.class, Optional.class, Map.class)) {
            if (container.isAssignableFrom(first) && values.stream().allMatch(container::isInstance)) {
                ResolvableType element = common(values.stream().flatMap(RuntimeTypes::elements), depth);
                return container == Map.class ? generic(container, ANY, element) : generic(container, element);
            }
        }
        if (first.getTypeParameters().length == 0 || !values.stream().allMatch(value -> value.getClass() == first)) {
            return ANY;
        }
        return generic(
                first,
                Stream.of(first.getTypeParameters())
                        .map(variable -> common(values.stream().flatMap(value -> fields(value, variable)), depth))
                        .toArray(ResolvableType[]::new));
    }

    private static ResolvableType generic(Class<?> type, ResolvableType... arguments) {
        return Stream.of(arguments).allMatch(ANY::equals) ? ANY : ResolvableType.forClassWithGenerics(type, arguments);
    }

    private static Stream<?> elements(@Nullable Object container) {
        if (container instanceof Map<?, ?> map) {
            return map.values().stream();
        } else if (container instanceof Optional<?> optional) {
            return optional.stream();
        }
        return container instanceof Collection<?> collection ? collection.stream() : Stream.empty();
    }

    /** The content of the fields that are declared as {@code T}, or as a container of {@code T}. */
    private static Stream<?> fields(Object value, Type variable) {
        return Stream.of(value.getClass().getDeclaredFields()).<Object>flatMap(field -> {
            boolean direct = field.getGenericType().equals(variable);
            boolean contained = field.getGenericType() instanceof ParameterizedType generic
                    && generic.getActualTypeArguments()[generic.getActualTypeArguments().length - 1].equals(variable);
            if (!(direct || contained) || !field.trySetAccessible()) {
                return Stream.empty();
            }
            Object content = ReflectionUtils.getField(field, value);
            return direct ? Stream.ofNullable(content) : elements(content);
        });
    }
}
