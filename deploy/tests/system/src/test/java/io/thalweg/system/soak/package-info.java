/**
 * Shows that brokers keep their bounds of memory whatever very many clients do. Run by deploy/soak.sh.
 */
@NullMarked
package io.thalweg.system.soak;

import org.jspecify.annotations.NullMarked;
