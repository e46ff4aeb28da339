/** Runs the key indexes of a broker's replicas, and their lookups, on threads that nothing else waits for. */
@NullMarked
package io.thalweg.broker.runtime.keys;

import org.jspecify.annotations.NullMarked;
