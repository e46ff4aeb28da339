/** JSON serdes for the client library, based on Jackson 3. */
// The build of serde-jackson2 translates most sources of this module; the rules are in its pom.
@NullMarked
package io.thalweg.serde.json;

import org.jspecify.annotations.NullMarked;
