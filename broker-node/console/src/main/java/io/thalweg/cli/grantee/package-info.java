/** Checks of user and role names: a missing prefix of single sign-on, and disabled users. */
@NullMarked
package io.thalweg.cli.grantee;

import org.jspecify.annotations.NullMarked;
