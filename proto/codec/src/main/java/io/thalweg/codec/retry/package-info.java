/** The delays between attempts. Every package may import this one. */
@NullMarked
package io.thalweg.codec.retry;

import org.jspecify.annotations.NullMarked;
