/** Writing for Kafka's clients. */
@NullMarked
package io.thalweg.broker.kafka.produce;

import org.jspecify.annotations.NullMarked;
