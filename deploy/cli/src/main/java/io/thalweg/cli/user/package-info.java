/** The commands for users and their API tokens. */
@NullMarked
package io.thalweg.cli.user;

import org.jspecify.annotations.NullMarked;
