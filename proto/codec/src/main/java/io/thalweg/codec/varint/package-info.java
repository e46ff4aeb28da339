/** Variable-length integers. Every package may import this one. */
@NullMarked
package io.thalweg.codec.varint;

import org.jspecify.annotations.NullMarked;
