/** Reads, redelivers and discards dead letters, for {@code thalweg dead-letter} and the console. */
@NullMarked
package io.thalweg.cli.deadletter;

import org.jspecify.annotations.NullMarked;
