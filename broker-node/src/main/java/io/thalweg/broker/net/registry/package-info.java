/** The sockets of the schema registry's REST port, and their limits. */
@NullMarked
package io.thalweg.broker.net.registry;

import org.jspecify.annotations.NullMarked;
