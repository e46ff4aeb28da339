/** The order of the work in every copy. Pure. */
@NullMarked
package io.thalweg.cli.copy.schedule;

import org.jspecify.annotations.NullMarked;
