/** Compression of record sections, as docs/design/batch-format.md specifies it. Pure; for clients and brokers. */
@NullMarked
package io.thalweg.codec.compression;

import org.jspecify.annotations.NullMarked;
