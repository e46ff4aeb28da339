/** The cluster, and what finds, starts and ends the programs of others. */
@NullMarked
package io.thalweg.compatibility.rig;

import org.jspecify.annotations.NullMarked;
