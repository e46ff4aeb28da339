/** Real brokers inside one JVM, for tests. Start with {@code ThalwegCluster}. */
@NullMarked
package io.thalweg.testkit;

import org.jspecify.annotations.NullMarked;
