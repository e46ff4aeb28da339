/** JSON serdes for the client library, based on Jackson 3. */
@NullMarked
package io.thalweg.serde.json;

import org.jspecify.annotations.NullMarked;
