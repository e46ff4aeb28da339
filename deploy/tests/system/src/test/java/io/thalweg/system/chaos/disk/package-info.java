/** What disks do to a data folder: wrong bytes, lost writes. */
@NullMarked
package io.thalweg.system.chaos.disk;

import org.jspecify.annotations.NullMarked;
