package io.thalweg.spring.autoconfigure;

import io.thalweg.spring.ThalwegListener;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotationPredicates;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.util.ConcurrentReferenceHashMap;

/** Finds the listener methods of a class, including inherited, composed and repeated annotations. Thread-safe. */
final class ListenerAnnotations {
    private static final String NAME = ThalwegListener.class.getName();

    private final Map<Class<?>, Map<Method, List<ThalwegListener>>> cache = new ConcurrentReferenceHashMap<>();

    /** @throws IllegalArgumentException if the class has an annotation that cannot become a listener */
    Map<Method, List<ThalwegListener>> of(Class<?> type) {
        Map<Method, List<ThalwegListener>> methods = cache.get(type);
        if (methods == null) {
            methods = find(type);
            cache.put(type, methods);
        }
        return methods;
    }

    private static Map<Method, List<ThalwegListener>> find(Class<?> type) {
        if (!on(type).isEmpty()) {
            throw new IllegalArgumentException(
                    "@ThalwegListener is on the class " + type.getName() + "; put it on a method");
        }
        MethodIntrospector.MetadataLookup<List<ThalwegListener>> lookup = method -> {
            List<ThalwegListener> annotations = on(method);
            return annotations.isEmpty() ? null : annotations;
        };
        try {
            return MethodIntrospector.selectMethods(type, lookup);
        } catch (IllegalStateException | LinkageError e) {
            if (classFileHasListener(type)) {
                throw new IllegalArgumentException(
                        "the @ThalwegListener methods of " + type.getName() + " cannot be loaded: "
                                + NestedExceptionUtils.getMostSpecificCause(e),
                        e);
            }
            return Map.of(); // A library's bean may have methods for optional classes that are not there.
        }
    }

    /** The annotations of an overriding method replace those that it inherits. */
    private static List<ThalwegListener> on(AnnotatedElement element) {
        return MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream(
                        ThalwegListener.class)
                .filter(MergedAnnotationPredicates.firstRunOf(MergedAnnotation::getAggregateIndex))
                .map(MergedAnnotation::synthesize)
                .toList();
    }

    private static boolean classFileHasListener(Class<?> type) {
        try {
            AnnotationMetadata metadata = new SimpleMetadataReaderFactory(type.getClassLoader())
                    .getMetadataReader(type.getName())
                    .getAnnotationMetadata();
            return metadata.hasAnnotatedMethods(NAME)
                    || type.getSuperclass() != null && classFileHasListener(type.getSuperclass());
        } catch (IOException | RuntimeException e) {
            return false; // A generated class has no class file.
        }
    }
}
