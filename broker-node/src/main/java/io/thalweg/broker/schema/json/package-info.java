/** JSON Schema: parsing, identity and compatibility. */
@NullMarked
package io.thalweg.broker.schema.json;

import org.jspecify.annotations.NullMarked;
