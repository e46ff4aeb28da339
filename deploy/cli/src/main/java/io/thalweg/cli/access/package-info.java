/** The commands for the access mode and the admin secret. Imports the views of {@code cli.user} and {@code cli.acl}. */
@NullMarked
package io.thalweg.cli.access;

import org.jspecify.annotations.NullMarked;
