/** Every way into a secured cluster, tried with and without the right to enter. Imported by none. */
@NullMarked
package io.thalweg.system.doors;

import org.jspecify.annotations.NullMarked;
