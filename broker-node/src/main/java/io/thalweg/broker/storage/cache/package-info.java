/** Finds out what the operating system has cached, and loads the rest within one budget. For {@code storage} only. */
@NullMarked
package io.thalweg.broker.storage.cache;

import org.jspecify.annotations.NullMarked;
