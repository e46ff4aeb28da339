/** Failovers to a standby, with the commands of docs/operations/backup.md. */
@NullMarked
package io.thalweg.system.standby;

import org.jspecify.annotations.NullMarked;
