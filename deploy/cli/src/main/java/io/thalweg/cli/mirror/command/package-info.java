/** {@code thalweg mirror} and {@code thalweg cluster promote}. */
@NullMarked
package io.thalweg.cli.mirror.command;

import org.jspecify.annotations.NullMarked;
