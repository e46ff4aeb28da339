/** {@code thalweg dead-letter}: list, show, redeliver and discard dead letters. */
@NullMarked
package io.thalweg.cli.deadletter.command;

import org.jspecify.annotations.NullMarked;
