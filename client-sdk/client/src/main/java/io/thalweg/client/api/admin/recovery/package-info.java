/** The admin API's descriptions of replicas and partition recoveries. */
@NullMarked
package io.thalweg.client.api.admin.recovery;

import org.jspecify.annotations.NullMarked;
