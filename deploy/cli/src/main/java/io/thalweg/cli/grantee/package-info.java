/** Detects user and role names that miss the people who log in with single sign-on. */
@NullMarked
package io.thalweg.cli.grantee;

import org.jspecify.annotations.NullMarked;
