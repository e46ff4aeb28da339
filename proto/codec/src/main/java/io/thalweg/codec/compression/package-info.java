/** Compression of record sections, as docs/design/protocols.md specifies it. Pure; for clients and brokers. */
@NullMarked
package io.thalweg.codec.compression;

import org.jspecify.annotations.NullMarked;
