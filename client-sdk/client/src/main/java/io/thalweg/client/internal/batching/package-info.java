/**
 * Pure code around batches: choosing partitions, encoding and decoding, and checksums, exactly as
 * docs/design/protocols.md says. Imports {@code api} and the shared codecs; imported by {@code internal.runtime},
 * {@code internal.rpc} and {@code client}.
 */
@NullMarked
package io.thalweg.client.internal.batching;

import org.jspecify.annotations.NullMarked;
