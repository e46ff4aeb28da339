/** {@code SchemaService}: reads the registry from the image, checks schemas, and proposes changes. */
@NullMarked
package io.thalweg.broker.rpc.schema;

import org.jspecify.annotations.NullMarked;
