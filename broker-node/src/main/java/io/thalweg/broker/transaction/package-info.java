/** The terms that partition leaders and transaction coordinators share. Pure; see docs/design/coordinator.md. */
@NullMarked
package io.thalweg.broker.transaction;

import org.jspecify.annotations.NullMarked;
