/** Backups: their format, and how they are made, checked, pruned and restored. Layout: docs/design/copies.md. */
@NullMarked
package io.thalweg.cli.backup;

import org.jspecify.annotations.NullMarked;
