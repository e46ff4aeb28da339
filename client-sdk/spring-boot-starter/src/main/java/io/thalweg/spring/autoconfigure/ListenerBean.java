package io.thalweg.spring.autoconfigure;

import io.thalweg.spring.ThalwegListener;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import org.springframework.core.ResolvableType;

/**
 * A bean that has listener methods.
 *
 * @param instance the object to call, which may be a proxy
 * @param type the class behind all proxies
 * @param declared the type in the bean's definition, which may have type arguments that the class lacks
 */
record ListenerBean(
        String name,
        Object instance,
        Class<?> type,
        ResolvableType declared,
        Map<Method, List<ThalwegListener>> methods) {

    /** Resolves a type in the signature of a method with the type arguments of this bean. */
    ResolvableType resolve(Type signature, Method method) {
        ResolvableType owner = ResolvableType.forClass(type).as(method.getDeclaringClass());
        ResolvableType defined = declared.as(method.getDeclaringClass());
        boolean erased = type.getTypeParameters().length > 0;
        return ResolvableType.forType(signature, erased && defined.hasGenerics() ? defined : owner);
    }
}
