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

    /** The consumer group. Defaults to {@code thalweg.listener.group}, and then to {@code spring.application.name}. */
    String group() default "";

    /** The listener's id in {@link ThalwegListeners} and in the health indicator. Default {@code BEAN.METHOD}. */
    String id() default "";

    /** {@code true} to read the topics as a work queue. The group is then a share group. */
    String queue() default "";

    /** {@code true} to deliver no record before its timestamp. Requires a {@link #queue}. */
    String scheduled() default "";

    /** {@code by-key}, {@code by-partition} or {@code none}. */
    String ordering() default "";

    /** The number of worker threads. */
    String concurrency() default "";

    /** The maximum number of attempts for a record, including the first. */
    String attempts() default "";

    /** The initial delay between attempts, such as {@code 100ms}. */
    String backoff() default "";

    /** The exception types that are not retried. */
    Class<? extends Throwable>[] noRetryFor() default {};

    /** The time after which the method is interrupted and its attempt fails, such as {@code 30s}. */
    String handlerTimeout() default "";

    /** The dead-letter topic for records that cannot be processed. */
    String deadLetters() default "";

    /** The topic to which the return value is sent, with the key of the input record. A null result sends nothing. */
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
