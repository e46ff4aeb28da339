/** Reads and conditional appends by key. Imported by {@code client} and {@code testing}. */
@NullMarked
package io.thalweg.client.internal.runtime.keys;

import org.jspecify.annotations.NullMarked;
