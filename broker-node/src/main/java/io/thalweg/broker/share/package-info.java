/** The rules and terms of share groups. Pure; see docs/design/coordinator.md#queues. */
@NullMarked
package io.thalweg.broker.share;

import org.jspecify.annotations.NullMarked;
