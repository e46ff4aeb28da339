/**
 * Measures how long each partition takes no writes when a broker fails, leaves or comes back. Run by
 * deploy/availability.sh.
 */
@NullMarked
package io.thalweg.system.availability;

import org.jspecify.annotations.NullMarked;
