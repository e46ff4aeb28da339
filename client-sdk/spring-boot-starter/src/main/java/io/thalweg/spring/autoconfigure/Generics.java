package io.thalweg.spring.autoconfigure;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;

/** Replaces the type variables in the signature of a listener method, so that a serde sees the actual types. */
final class Generics {
    /** Ends the recursion in a bound such as {@code T extends Comparable<T>}. */
    private static final int MAX_DEPTH = 8;

    private Generics() {}

    static Type resolve(ResolvableType type) {
        return resolve(type, MAX_DEPTH);
    }

    private static Type resolve(ResolvableType type, int depth) {
        if (type.getType() instanceof Class || type.getType() instanceof WildcardType && type.resolve() == null) {
            return type.getType();
        }
        if (depth > 0 && type.isArray()) {
            Type component = resolve(type.getComponentType(), depth - 1);
            return component instanceof Class<?> plain ? plain.arrayType() : new GenericArray(component);
        }
        if (depth == 0 || !type.hasGenerics()) {
            return type.toClass();
        }
        ResolvableType[] arguments = Stream.of(type.getGenerics())
                .map(argument -> ResolvableType.forType(resolve(argument, depth - 1)))
                .toArray(ResolvableType[]::new);
        return ResolvableType.forClassWithGenerics(type.toClass(), arguments).getType();
    }

    /** The class of the type, and those of its type arguments and array components at any depth. */
    static Stream<Class<?>> classesIn(Type resolved) {
        return classesIn(ResolvableType.forType(resolved), MAX_DEPTH);
    }

    private static Stream<Class<?>> classesIn(ResolvableType type, int depth) {
        Stream<ResolvableType> nested =
                type.isArray() ? Stream.of(type.getComponentType()) : Stream.of(type.getGenerics());
        return Stream.concat(
                Stream.<Class<?>>of(type.toClass()),
                depth == 0 ? Stream.empty() : nested.flatMap(part -> classesIn(part, depth - 1)));
    }

    private record GenericArray(Type component) implements GenericArrayType {
        @Override
        public Type getGenericComponentType() {
            return component;
        }
    }
}
