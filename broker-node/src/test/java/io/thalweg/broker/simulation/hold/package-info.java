/** A deterministic simulation of the hold that groups have on retention. */
@NullMarked
package io.thalweg.broker.simulation.hold;

import org.jspecify.annotations.NullMarked;
