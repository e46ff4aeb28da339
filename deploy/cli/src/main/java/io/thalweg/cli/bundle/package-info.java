/** Creates a secured cluster on hosts: {@code cluster init}, {@code cluster bundle} and {@code cluster install}. */
@NullMarked
package io.thalweg.cli.bundle;

import org.jspecify.annotations.NullMarked;
