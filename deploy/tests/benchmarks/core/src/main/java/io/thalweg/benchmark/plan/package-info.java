/** The scenarios, and the order and duration of their measurements. */
@NullMarked
package io.thalweg.benchmark.plan;

import org.jspecify.annotations.NullMarked;
