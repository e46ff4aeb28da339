/** Avro schemas: parsing, identity and compatibility. */
@NullMarked
package io.thalweg.broker.schema.avro;

import org.jspecify.annotations.NullMarked;
