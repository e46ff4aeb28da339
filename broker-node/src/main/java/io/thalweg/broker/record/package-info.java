/**
 * The batch: its bytes, checksum, compression and positions, as docs/design/protocols.md specifies them. Pure; every
 * package of the broker may import it, it imports only the shared codecs.
 */
@NullMarked
package io.thalweg.broker.record;

import org.jspecify.annotations.NullMarked;
