/** The service connection for tests. It needs {@code thalweg-testkit} on the class path of the tests. */
@NullMarked
package io.thalweg.spring.test;

import org.jspecify.annotations.NullMarked;
