/** The values of the schema registry. Nothing here parses a schema. */
@NullMarked
package io.thalweg.metadata.model.schema;

import org.jspecify.annotations.NullMarked;
