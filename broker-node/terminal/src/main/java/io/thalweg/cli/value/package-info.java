/** Reads rates, limits, lifetimes and positions as people type them, in options and in the console. */
@NullMarked
package io.thalweg.cli.value;

import org.jspecify.annotations.NullMarked;
