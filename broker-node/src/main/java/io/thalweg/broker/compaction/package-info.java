/**
 * Compaction and trimming: what a log looks like to clients once its leader has copied the surviving records forward,
 * and the cleaning that does so (docs/design/storage.md). Pure: it reads through the port {@code LogStore} and
 * returns batches to append. {@code runtime} and above may import it.
 */
@NullMarked
package io.thalweg.broker.compaction;

import org.jspecify.annotations.NullMarked;
