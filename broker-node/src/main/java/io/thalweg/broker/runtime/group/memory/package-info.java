/** Estimates the heap that coordinator state uses, and limits new state. */
@NullMarked
package io.thalweg.broker.runtime.group.memory;

import org.jspecify.annotations.NullMarked;
