/** {@code thalweg backup}. */
@NullMarked
package io.thalweg.cli.backup.command;

import org.jspecify.annotations.NullMarked;
