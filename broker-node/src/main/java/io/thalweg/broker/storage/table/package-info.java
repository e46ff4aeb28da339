/**
 * RocksDB's table format, as far as a file needs it that holds whole batches and shall become a table without being
 * written again. {@code TableEnd} has the layout.
 */
@NullMarked
package io.thalweg.broker.storage.table;

import org.jspecify.annotations.NullMarked;
