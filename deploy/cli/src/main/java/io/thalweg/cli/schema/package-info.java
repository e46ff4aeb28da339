/** {@code thalweg schema}. */
@NullMarked
package io.thalweg.cli.schema;

import org.jspecify.annotations.NullMarked;
