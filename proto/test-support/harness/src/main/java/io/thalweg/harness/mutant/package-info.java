/** Shows that a module's simulations notice broken rules. See docs/testing.md. */
@NullMarked
package io.thalweg.harness.mutant;

import org.jspecify.annotations.NullMarked;
