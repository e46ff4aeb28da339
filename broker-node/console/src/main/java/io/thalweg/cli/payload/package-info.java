/** Converts keys and values that have a registered schema to JSON and back. */
@NullMarked
package io.thalweg.cli.payload;

import org.jspecify.annotations.NullMarked;
