/** Requests of Kafka's producer that the network delays until its next transaction. */
@NullMarked
package io.thalweg.system.late;

import org.jspecify.annotations.NullMarked;
