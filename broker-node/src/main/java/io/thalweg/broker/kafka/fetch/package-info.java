/** Reading for Kafka's clients: records and offsets. */
@NullMarked
package io.thalweg.broker.kafka.fetch;

import org.jspecify.annotations.NullMarked;
