/** {@code thalweg queue}. */
@NullMarked
package io.thalweg.cli.queue;

import org.jspecify.annotations.NullMarked;
