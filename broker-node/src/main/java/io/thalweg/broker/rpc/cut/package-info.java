/** Takes cuts with whole transactions, for backups and mirrors; see docs/design/cuts.md. */
@NullMarked
package io.thalweg.broker.rpc.cut;

import org.jspecify.annotations.NullMarked;
