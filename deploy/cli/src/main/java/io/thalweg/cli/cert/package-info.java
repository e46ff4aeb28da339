/** The commands that make and check certificates, using {@code broker.net.certificate}. They need no cluster. */
@NullMarked
package io.thalweg.cli.cert;

import org.jspecify.annotations.NullMarked;
