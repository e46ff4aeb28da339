/** The order worker as processes under faults: what is lost, doubled and out of order. */
@NullMarked
package io.thalweg.system.orders;

import org.jspecify.annotations.NullMarked;
