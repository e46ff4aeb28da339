/** Replica reassignment and broker decommissioning. */
@NullMarked
package io.thalweg.client.api.admin.reassignment;

import org.jspecify.annotations.NullMarked;
