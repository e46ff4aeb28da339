/**
 * Feeds inputs that nobody planned to whatever reads bytes: stored inputs and their mutations in the build, a
 * coverage-guided fuzzer on request. Imported by tests only; docs/testing.md says how to use it.
 */
@NullMarked
package io.thalweg.fuzzing;

import org.jspecify.annotations.NullMarked;
