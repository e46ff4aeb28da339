/** Administration of topics and brokers for Kafka's tools. */
@NullMarked
package io.thalweg.broker.kafka.admin;

import org.jspecify.annotations.NullMarked;
