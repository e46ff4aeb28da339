/** Avro serdes for the client library. */
@NullMarked
package io.thalweg.serde.avro;

import org.jspecify.annotations.NullMarked;
