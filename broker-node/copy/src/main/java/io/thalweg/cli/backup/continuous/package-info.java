/** Writes and deletes the cuts of the continuous backup. Design: docs/design/copies.md#continuous-backup. */
@NullMarked
package io.thalweg.cli.backup.continuous;

import org.jspecify.annotations.NullMarked;
