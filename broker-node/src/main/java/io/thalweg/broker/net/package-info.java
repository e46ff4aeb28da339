/** gRPC servers and channels of the broker: how they are built, guarded and counted. */
@NullMarked
package io.thalweg.broker.net;

import org.jspecify.annotations.NullMarked;
