/** Bounded steps of a search for records. Imported by {@code console} alone. */
@NullMarked
package io.thalweg.cli.console.scan;

import org.jspecify.annotations.NullMarked;
