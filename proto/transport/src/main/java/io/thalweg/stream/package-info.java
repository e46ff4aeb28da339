/**
 * Streaming calls of gRPC over a connection of their own, without HTTP/2, for both ends. Services, stubs and
 * interceptors are gRPC's; who takes no direct streams gets an ordinary call. Frames: docs/design/protocols.md.
 */
@NullMarked
package io.thalweg.stream;

import org.jspecify.annotations.NullMarked;
