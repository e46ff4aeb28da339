/** The commands that make and check certificates, by the rules of {@code broker.net.certificate}. They need no cluster. */
@NullMarked
package io.thalweg.cli.cert;

import org.jspecify.annotations.NullMarked;
