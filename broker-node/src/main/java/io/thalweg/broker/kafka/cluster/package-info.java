/** What Kafka's clients ask first: versions and metadata. */
@NullMarked
package io.thalweg.broker.kafka.cluster;

import org.jspecify.annotations.NullMarked;
