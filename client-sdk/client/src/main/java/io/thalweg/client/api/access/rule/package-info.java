/** ACLs, with the same terms and semantics as in Kafka. */
@NullMarked
package io.thalweg.client.api.access.rule;

import org.jspecify.annotations.NullMarked;
