/**
 * The transactional producer, and the protocol with a transaction coordinator, which the exactly-once listener also
 * uses. Imported by the listener and the client's wiring.
 */
@NullMarked
package io.thalweg.client.internal.runtime.transaction;

import org.jspecify.annotations.NullMarked;
