/**
 * Low-level access to logs, committed offsets and users, for tools that copy a cluster. Applications do not need it.
 */
@NullMarked
package io.thalweg.client.api.copy;

import org.jspecify.annotations.NullMarked;
