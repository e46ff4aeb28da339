/** Tokens and passwords on their way in and out: files, standard input, the prompt. Imports {@code cli.terminal}. */
@NullMarked
package io.thalweg.cli.secret;

import org.jspecify.annotations.NullMarked;
