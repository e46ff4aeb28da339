/** Parses and compares the registry's schemas, within limits. Each format loads its libraries on first use. */
@NullMarked
package io.thalweg.broker.schema;

import org.jspecify.annotations.NullMarked;
