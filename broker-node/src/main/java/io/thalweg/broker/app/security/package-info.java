/**
 * Wires authentication, authorization, quotas and the audit log of one broker, and gives them threads and random
 * numbers. Imported by {@code app} only.
 */
@NullMarked
package io.thalweg.broker.app.security;

import org.jspecify.annotations.NullMarked;
