/** Protobuf serdes for the client library. */
@NullMarked
package io.thalweg.serde.protobuf;

import org.jspecify.annotations.NullMarked;
