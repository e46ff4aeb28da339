/** The syntax of durations. Every package may import this one. */
@NullMarked
package io.thalweg.codec.time;

import org.jspecify.annotations.NullMarked;
