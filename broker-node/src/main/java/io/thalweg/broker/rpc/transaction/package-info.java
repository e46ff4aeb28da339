/** The transaction service of the client port: checks requests and permissions, and calls the coordinators. */
@NullMarked
package io.thalweg.broker.rpc.transaction;

import org.jspecify.annotations.NullMarked;
