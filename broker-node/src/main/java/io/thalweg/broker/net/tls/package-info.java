/** TLS on the sockets of the ports but that of Raft, and on those that a broker dials. */
@NullMarked
package io.thalweg.broker.net.tls;

import org.jspecify.annotations.NullMarked;
