/** The schema registry, and the base of the serdes that use it. */
@NullMarked
package io.thalweg.client.api.schema;

import org.jspecify.annotations.NullMarked;
