/** Deadlines for blocking calls to other systems. */
@NullMarked
package io.thalweg.stream.deadline;

import org.jspecify.annotations.NullMarked;
