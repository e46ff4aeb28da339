/**
 * Settings of topics and brokers under Kafka's names. Pure, and without Kafka's classes; only its parent imports it.
 */
@NullMarked
package io.thalweg.broker.kafka.admin.config;

import org.jspecify.annotations.NullMarked;
