/** Copies topics and group positions from one running cluster to another. */
@NullMarked
package io.thalweg.cli.mirror;

import org.jspecify.annotations.NullMarked;
