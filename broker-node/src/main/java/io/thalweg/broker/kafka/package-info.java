/** Kafka's protocol: connections, the table of APIs, and what their handlers share. Only here are its classes known. */
@NullMarked
package io.thalweg.broker.kafka;

import org.jspecify.annotations.NullMarked;
