/** The findings of a health check, which {@code thalweg cluster health} and the console both show. */
@NullMarked
package io.thalweg.cli.health;

import org.jspecify.annotations.NullMarked;
