/** The rate limiter. Every package may import this one. */
@NullMarked
package io.thalweg.codec.rate;

import org.jspecify.annotations.NullMarked;
