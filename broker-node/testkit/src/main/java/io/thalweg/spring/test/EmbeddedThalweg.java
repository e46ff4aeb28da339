package io.thalweg.spring.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;

/**
 * Annotates a Spring Boot test to start a real broker with the application context, and to connect the application to
 * it. For several brokers or for security, declare a {@code ThalwegCluster} bean instead.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Import(EmbeddedBroker.class)
public @interface EmbeddedThalweg {}
