/** Micrometer integration. The application must provide the Micrometer dependency. */
@NullMarked
package io.thalweg.client.metrics;

import org.jspecify.annotations.NullMarked;
