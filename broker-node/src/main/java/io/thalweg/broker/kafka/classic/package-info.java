/** Membership in groups by Kafka's classic protocol. */
@NullMarked
package io.thalweg.broker.kafka.classic;

import org.jspecify.annotations.NullMarked;
