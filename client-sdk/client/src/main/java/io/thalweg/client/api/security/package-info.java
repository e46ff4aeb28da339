/** Client authentication, TLS settings and connection profiles. */
@NullMarked
package io.thalweg.client.api.security;

import org.jspecify.annotations.NullMarked;
