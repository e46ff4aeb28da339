/** Reads from object storage through a cache, so that no reader thread waits for the bucket. */
@NullMarked
package io.thalweg.broker.runtime.remote;

import org.jspecify.annotations.NullMarked;
