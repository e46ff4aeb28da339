/** Kafka's share groups (KIP-932); see docs/design/protocols.md#the-kafka-port. */
@NullMarked
package io.thalweg.broker.kafka.share;

import org.jspecify.annotations.NullMarked;
