/** Reads and conditional appends by key: the service for clients, the route to the leader, and the leader's part. */
@NullMarked
package io.thalweg.broker.rpc.keys;

import org.jspecify.annotations.NullMarked;
