/** The share groups of one coordinator partition, and their rows. Pure; see docs/design/coordinator.md. */
@NullMarked
package io.thalweg.broker.share.coordinator;

import org.jspecify.annotations.NullMarked;
