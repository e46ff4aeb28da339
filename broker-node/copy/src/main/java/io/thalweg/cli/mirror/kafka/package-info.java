/** {@code thalweg mirror --from-kafka}: copies a Kafka cluster with Kafka's own client, and keeps its offsets. */
@NullMarked
package io.thalweg.cli.mirror.kafka;

import org.jspecify.annotations.NullMarked;
