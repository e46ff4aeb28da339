/** Client observability: connection state, metrics and interceptors. */
@NullMarked
package io.thalweg.client.api.observe;

import org.jspecify.annotations.NullMarked;
