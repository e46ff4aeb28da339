/** The command-line options that select a backup store. */
@NullMarked
package io.thalweg.cli.backup.store;

import org.jspecify.annotations.NullMarked;
