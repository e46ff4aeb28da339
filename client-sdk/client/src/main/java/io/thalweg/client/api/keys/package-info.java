/** Reads and conditional appends by key. */
@NullMarked
package io.thalweg.client.api.keys;

import org.jspecify.annotations.NullMarked;
