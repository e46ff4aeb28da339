/** Loads and refreshes the admin secret and the keys of the OIDC issuer, from files or from a key server. */
@NullMarked
package io.thalweg.broker.credential;

import org.jspecify.annotations.NullMarked;
