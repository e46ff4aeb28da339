/** Applications that use the public client, or Kafka's, while brokers fail, and record all they do and see. */
@NullMarked
package io.thalweg.system.chaos.load;

import org.jspecify.annotations.NullMarked;
