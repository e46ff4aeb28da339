/** The commands that keep profiles, and that log in and out. */
@NullMarked
package io.thalweg.cli.profile;

import org.jspecify.annotations.NullMarked;
