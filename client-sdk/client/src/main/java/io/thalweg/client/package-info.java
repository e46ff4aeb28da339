/**
 * The entry point of the client library. Applications import this package and {@code client.api}. No other package of
 * the library imports it.
 */
@NullMarked
package io.thalweg.client;

import org.jspecify.annotations.NullMarked;
