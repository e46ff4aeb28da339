/**
 * What a client computes of its secrets, and when it stops trying them. Pure. Imports {@code api} and the shared hash
 * functions; imported by {@code internal.runtime} and {@code internal.rpc}.
 */
@NullMarked
package io.thalweg.client.internal.credential;

import org.jspecify.annotations.NullMarked;
