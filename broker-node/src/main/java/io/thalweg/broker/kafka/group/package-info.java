/** Coordinators, offsets and descriptions of groups, and Kafka's consumer protocol. */
@NullMarked
package io.thalweg.broker.kafka.group;

import org.jspecify.annotations.NullMarked;
