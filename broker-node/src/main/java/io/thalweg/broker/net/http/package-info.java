/** The HTTP port for metrics, health and the console, and the connection handler of all HTTP ports. */
@NullMarked
package io.thalweg.broker.net.http;

import org.jspecify.annotations.NullMarked;
