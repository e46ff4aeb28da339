/** Kafka's clients and tools, unmodified and as processes, against three broker processes. */
@NullMarked
package io.thalweg.compatibility;

import org.jspecify.annotations.NullMarked;
