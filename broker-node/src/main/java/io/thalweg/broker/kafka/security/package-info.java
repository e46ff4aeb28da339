/** Log-ins, users, rules and quotas in Kafka's protocol. */
@NullMarked
package io.thalweg.broker.kafka.security;

import org.jspecify.annotations.NullMarked;
