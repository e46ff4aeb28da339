/** Takes cuts with whole transactions, for backups and mirrors; see docs/design/copies.md#cuts. */
@NullMarked
package io.thalweg.broker.rpc.cut;

import org.jspecify.annotations.NullMarked;
