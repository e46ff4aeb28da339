/**
 * The index of a partition's keys, and the lookups that use it (docs/design/storage.md). Pure: it reads and writes
 * through the ports {@code LogStore} and {@code KeyStore}.
 */
@NullMarked
package io.thalweg.broker.keys;

import org.jspecify.annotations.NullMarked;
