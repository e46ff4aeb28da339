/**
 * The certificates of a broker: their checks, their renewal, who is a broker, and an authority for local use. For
 * {@code app}, the command line and the test kit. Knows no network library.
 */
@NullMarked
package io.thalweg.broker.net.certificate;

import org.jspecify.annotations.NullMarked;
