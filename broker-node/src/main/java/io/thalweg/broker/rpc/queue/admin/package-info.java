/** The administration of share groups; see docs/design/coordinator.md#queues. */
@NullMarked
package io.thalweg.broker.rpc.queue.admin;

import org.jspecify.annotations.NullMarked;
