/** The example of the schema guide. */
@NullMarked
package io.thalweg.system.schemas;

import org.jspecify.annotations.NullMarked;
