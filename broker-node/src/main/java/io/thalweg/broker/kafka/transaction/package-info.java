/** The APIs of transactional producers, and of the tools that inspect and abort transactions. */
@NullMarked
package io.thalweg.broker.kafka.transaction;

import org.jspecify.annotations.NullMarked;
