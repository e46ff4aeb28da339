/** What groups, transactions and queues have in common as parts of one coordinator partition. Pure. */
@NullMarked
package io.thalweg.broker.coordinator;

import org.jspecify.annotations.NullMarked;
