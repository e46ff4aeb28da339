/** In-process calls of the client port's services, for the ports that translate other protocols. */
@NullMarked
package io.thalweg.broker.rpc.local;

import org.jspecify.annotations.NullMarked;
