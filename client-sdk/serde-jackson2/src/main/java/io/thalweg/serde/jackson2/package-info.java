/** JSON serdes for the client library, based on Jackson 2. */
@NullMarked
package io.thalweg.serde.jackson2;

import org.jspecify.annotations.NullMarked;
