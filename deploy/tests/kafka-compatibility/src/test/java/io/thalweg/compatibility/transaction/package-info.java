/** Programs that use Kafka's transactions, unmodified, while brokers are killed. */
@NullMarked
package io.thalweg.compatibility.transaction;

import org.jspecify.annotations.NullMarked;
