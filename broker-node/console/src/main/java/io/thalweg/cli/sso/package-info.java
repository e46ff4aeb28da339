/** Single sign-on with OpenID Connect, for the console and {@code thalweg login}. Imports {@code cli.secret}. */
@NullMarked
package io.thalweg.cli.sso;

import org.jspecify.annotations.NullMarked;
