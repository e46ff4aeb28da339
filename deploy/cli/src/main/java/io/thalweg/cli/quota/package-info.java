/** The commands for quotas. */
@NullMarked
package io.thalweg.cli.quota;

import org.jspecify.annotations.NullMarked;
