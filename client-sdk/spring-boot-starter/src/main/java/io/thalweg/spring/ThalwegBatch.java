package io.thalweg.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a {@link ThalwegListener} method a batch listener: a list parameter receives several records, instead of one
 * record that contains a JSON array. A method that takes {@code ConsumerRecords}, or a list of records or messages, is
 * a batch listener without this annotation.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface ThalwegBatch {
    /** The maximum number of records in a batch. Accepts placeholders and SpEL expressions. Default 500. */
    String size() default "";
}
