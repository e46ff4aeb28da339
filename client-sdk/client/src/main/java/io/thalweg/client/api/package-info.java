/**
 * The types that all parts of the client API share: addresses, positions, headers and exceptions. The main interfaces
 * are in {@code api.producer}, {@code api.consumer} and {@code api.admin}.
 */
@NullMarked
package io.thalweg.client.api;

import org.jspecify.annotations.NullMarked;
