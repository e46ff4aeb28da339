/** Measurements on models of cloud volumes and distant links, with more data than memory. */
@NullMarked
package io.thalweg.benchmark.cloud;

import org.jspecify.annotations.NullMarked;
