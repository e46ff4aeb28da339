/** {@code thalweg transaction}. */
@NullMarked
package io.thalweg.cli.transaction;

import org.jspecify.annotations.NullMarked;
