/**
 * Decides at which level a test runs, and keeps the output of a passing build short. A test without an annotation of
 * this package runs in CI: a {@code *Test} in {@code mvn verify}, an {@code *IT} in {@code .ci/run}.
 */
@NullMarked
package io.thalweg.harness;

import org.jspecify.annotations.NullMarked;
