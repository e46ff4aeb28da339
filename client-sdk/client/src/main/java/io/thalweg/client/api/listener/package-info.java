/** Listeners, which call a handler for each record and take care of ordering, retries, dead letters and commits. */
@NullMarked
package io.thalweg.client.api.listener;

import org.jspecify.annotations.NullMarked;
