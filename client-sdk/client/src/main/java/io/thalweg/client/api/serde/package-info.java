/** The serializer and deserializer interfaces, and the built-in serdes. */
@NullMarked
package io.thalweg.client.api.serde;

import org.jspecify.annotations.NullMarked;
