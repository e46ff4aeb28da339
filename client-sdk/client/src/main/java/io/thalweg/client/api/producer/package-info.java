/** The producer API: its interface, builder and value types. */
@NullMarked
package io.thalweg.client.api.producer;

import org.jspecify.annotations.NullMarked;
