/** In-memory fakes for application tests. They use no broker, network or background thread. */
@NullMarked
package io.thalweg.client.testing;

import org.jspecify.annotations.NullMarked;
