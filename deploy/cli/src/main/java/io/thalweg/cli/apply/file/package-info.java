/** The YAML file that {@code thalweg apply} reads and {@code thalweg export} writes. */
@NullMarked
package io.thalweg.cli.apply.file;

import org.jspecify.annotations.NullMarked;
