/** The sockets of the Kafka port: frames in, frames out, and the bounds on their memory. */
@NullMarked
package io.thalweg.broker.kafka.socket;

import org.jspecify.annotations.NullMarked;
