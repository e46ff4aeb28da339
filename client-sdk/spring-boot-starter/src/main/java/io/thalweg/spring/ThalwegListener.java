package io.thalweg.spring;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.Output;
import io.thalweg.client.api.producer.ProducerRecord;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a method of a singleton bean the handler of a {@link Listener}. Several threads call it at once.
 *
 * <p>Its parameters, in any order: the value, the whole {@code ConsumerRecord<K, V>} or a {@code Message<V>};
 * parameters with {@code @Header} or {@code @Headers}; the {@link Headers} and the {@link Output}. Each
 * {@link ProducerRecord} or {@code Message} that it returns is sent through the output, and any other result to
 * {@link #sendTo}. String attributes accept placeholders and SpEL expressions. Empty attributes take their value from
 * {@code thalweg.listener.*}.
 */
@Documented
@Repeatable(ThalwegListener.Repeated.class)
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface ThalwegListener {
    /** The topics to read; each entry may be a comma-separated list, or an expression that yields a collection. */
    String[] topics();

    /** The group. Without one here or in the settings, it is {@code spring.application.name}. */
    String group() default "";

    /** Its name in {@link ThalwegListeners} and in the health. Default {@code BEAN.METHOD}. */
    String id() default "";

    /** {@code by-key}, {@code by-partition} or {@code none}. */
    String ordering() default "";

    /** Worker threads. */
    String concurrency() default "";

    /** Attempts for a record, the first one included. */
    String attempts() default "";

    /** The first delay between attempts, as {@code 100ms}. */
    String backoff() default "";

    /** Exceptions that no attempt follows. */
    Class<? extends Throwable>[] noRetryFor() default {};

    /** The topic for records that are given up. */
    String deadLetters() default "";

    /** The topic for what the method returns, under the key of the input. Null sends nothing. */
    String sendTo() default "";

    /** Holds the annotations of a method that has several listeners. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
    @interface Repeated {
        /** One annotation for each listener. */
        ThalwegListener[] value();
    }
}
