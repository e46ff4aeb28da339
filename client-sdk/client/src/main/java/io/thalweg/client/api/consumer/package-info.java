/** The consumer API: its interface, builder and value types. */
@NullMarked
package io.thalweg.client.api.consumer;

import org.jspecify.annotations.NullMarked;
