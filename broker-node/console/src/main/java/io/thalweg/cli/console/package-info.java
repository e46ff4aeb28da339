/**
 * The server side of the web console: it runs inside a broker, and is a client of the cluster with the credential of
 * whoever has logged in. Nobody imports it; a broker finds {@link io.thalweg.cli.console.ConsoleProvider} as a service.
 */
@NullMarked
package io.thalweg.cli.console;

import org.jspecify.annotations.NullMarked;
