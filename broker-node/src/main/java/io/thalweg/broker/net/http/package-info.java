/** The HTTP port: metrics and health, for machines that watch the broker. */
@NullMarked
package io.thalweg.broker.net.http;

import org.jspecify.annotations.NullMarked;
