/** Users, tokens, quotas and the access mode. */
@NullMarked
package io.thalweg.client.api.access;

import org.jspecify.annotations.NullMarked;
