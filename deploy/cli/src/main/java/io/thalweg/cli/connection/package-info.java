/** Which brokers a command talks to, and as whom: options, variables and profiles. Imports {@code cli.sso}. */
@NullMarked
package io.thalweg.cli.connection;

import org.jspecify.annotations.NullMarked;
