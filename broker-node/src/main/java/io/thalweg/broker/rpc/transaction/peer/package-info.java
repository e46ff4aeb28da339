/** The calls between transaction coordinators and participants, within a broker and over the peer port. */
@NullMarked
package io.thalweg.broker.rpc.transaction.peer;

import org.jspecify.annotations.NullMarked;
