/** Protobuf schemas. Wire parses the text, and protobuf-java links and validates the descriptors. */
@NullMarked
package io.thalweg.broker.schema.protobuf;

import org.jspecify.annotations.NullMarked;
