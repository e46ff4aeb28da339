/**
 * The transaction coordinator: ids, epochs, participants and outcomes. Pure; see docs/design/coordinator.md. Start at
 * {@code TransactionShard}.
 */
@NullMarked
package io.thalweg.broker.transaction.coordinator;

import org.jspecify.annotations.NullMarked;
