package io.thalweg.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Sends each element of the collection that a {@link ThalwegListener} method returns as a record. Without this
 * annotation, only a batch listener does so, and a record listener sends the collection as one record.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface SplitIterables {
    /** False makes a batch listener send the collection as one record. */
    boolean value() default true;
}
