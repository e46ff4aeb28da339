/** The service connection for tests. It needs {@code thalweg-spring-boot-starter} on the class path. */
@NullMarked
package io.thalweg.spring.test;

import org.jspecify.annotations.NullMarked;
