/** Plans for deleting the oldest records of a topic. */
@NullMarked
package io.thalweg.client.api.admin.trim;

import org.jspecify.annotations.NullMarked;
