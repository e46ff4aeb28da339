/** The types that all schema formats share. They use no library. */
@NullMarked
package io.thalweg.broker.schema.format;

import org.jspecify.annotations.NullMarked;
