/** The options that backups, restores and mirrors share. */
@NullMarked
package io.thalweg.cli.copy.command;

import org.jspecify.annotations.NullMarked;
