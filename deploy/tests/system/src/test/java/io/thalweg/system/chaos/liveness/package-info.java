/** Checks that a cluster works for new clients. */
@NullMarked
package io.thalweg.system.chaos.liveness;

import org.jspecify.annotations.NullMarked;
