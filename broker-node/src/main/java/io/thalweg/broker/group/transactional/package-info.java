/** Offsets that are committed in transactions (KIP-447). Pure; see docs/design/coordinator.md#transactions. */
@NullMarked
package io.thalweg.broker.group.transactional;

import org.jspecify.annotations.NullMarked;
