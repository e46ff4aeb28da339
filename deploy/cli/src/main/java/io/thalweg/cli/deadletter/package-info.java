/** {@code thalweg dead-letter}: list, show, send back and discard what listeners have given up. */
@NullMarked
package io.thalweg.cli.deadletter;

import org.jspecify.annotations.NullMarked;
