package io.thalweg.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts one cluster for all tests of a JUnit class, including nested tests. Constructors, tests and setup methods may
 * declare parameters of type {@link ThalwegCluster} and {@code ThalwegClient}. For other settings, use
 * {@link ThalwegExtension} with a builder.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ThalwegExtension.class)
public @interface ThalwegTest {
    int brokers() default 1;

    /** Topics that exist, and are empty, at the start of each test. */
    String[] topics() default {};

    /** The number of partitions of each topic. */
    int partitions() default 1;

    /** Whether to enable TLS and access control. The injected client then authenticates as {@code admin}. */
    boolean secure() default false;
}
