/** Descriptions of transactions, for operators. */
@NullMarked
package io.thalweg.client.api.admin.transaction;

import org.jspecify.annotations.NullMarked;
