/** A partition's part in transactions: admitting their batches, tracking their markers, and filtering reads. Pure. */
@NullMarked
package io.thalweg.broker.transaction.partition;

import org.jspecify.annotations.NullMarked;
