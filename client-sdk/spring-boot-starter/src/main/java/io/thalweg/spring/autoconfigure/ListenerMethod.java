package io.thalweg.spring.autoconfigure;

import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.Output;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** An annotated method as a handler. It is called through the bean's proxy, so {@code @Transactional} works. */
final class ListenerMethod {
    private final Object bean;
    private final Method method;
    private final ListenerParameters parameters;
    private final ListenerResults results;

    /** @throws IllegalArgumentException if the method cannot be called on the bean */
    ListenerMethod(ListenerBean bean, Method declared, ListenerParameters parameters, ListenerResults results) {
        if (AnnotatedElementUtils.hasAnnotation(declared, Async.class)
                || AnnotatedElementUtils.hasAnnotation(bean.type(), Async.class)) {
            throw ListenerResults.asynchronous();
        }
        this.bean = bean.instance();
        this.method = Modifier.isStatic(declared.getModifiers()) ? declared : invocable(bean, declared);
        this.parameters = parameters;
        this.results = results;
        ReflectionUtils.makeAccessible(method);
    }

    private static Method invocable(ListenerBean bean, Method declared) {
        Object instance = bean.instance();
        if (!declared.getDeclaringClass().isInstance(instance)) {
            // The method of a generic interface has other parameter types than the one that implements it.
            return ClassUtils.getAllInterfacesAsSet(instance).stream()
                    .flatMap(type -> Stream.of(type.getMethods()))
                    .filter(method ->
                            AopUtils.getMostSpecificMethod(method, bean.type()).equals(declared))
                    .findFirst()
                    .orElseThrow(
                            () -> new IllegalArgumentException(
                                    "its bean has a proxy that does not expose the method; declare the method in an interface, or use a class-based proxy"));
        }
        if (AopUtils.isCglibProxy(instance)) {
            requireOverridden(declared, instance.getClass());
        }
        return declared;
    }

    /** A method that the proxy class does not override runs on the proxy itself, whose fields are all null. */
    private static void requireOverridden(Method declared, Class<?> proxy) {
        int modifiers = declared.getModifiers();
        if (Modifier.isFinal(modifiers)) {
            throw new IllegalArgumentException(
                    "its bean has a proxy, on which a final method finds all fields null; remove final");
        }
        boolean samePackage = declared.getDeclaringClass().getPackageName().equals(proxy.getPackageName());
        if (!Modifier.isPublic(modifiers)
                && !Modifier.isProtected(modifiers)
                && (Modifier.isPrivate(modifiers) || !samePackage)) {
            throw new IllegalArgumentException(
                    "its bean has a proxy, which cannot see the method and so cannot delegate it; make the method public");
        }
    }

    ListenerParameters parameters() {
        return parameters;
    }

    /** Calls the method with one record, or with one batch. */
    void handle(List<ConsumerRecord<Object, Object>> records, Output out) throws Exception {
        try {
            Object result = method.invoke(bean, parameters.arguments(records, out));
            results.send(result, parameters.isBatch() ? null : records.get(0).key(), out);
        } catch (InvocationTargetException e) {
            ReflectionUtils.rethrowException(e.getTargetException());
        }
    }
}
