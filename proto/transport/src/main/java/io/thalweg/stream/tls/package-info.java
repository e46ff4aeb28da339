/** TLS from PEM files, for clients and brokers: reading the files, whom to trust, and the end that dials. */
@NullMarked
package io.thalweg.stream.tls;

import org.jspecify.annotations.NullMarked;
