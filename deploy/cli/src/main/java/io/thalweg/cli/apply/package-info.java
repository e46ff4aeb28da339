/** {@code thalweg apply} and {@code thalweg export}: topics, users, ACLs and quotas as a file. */
@NullMarked
package io.thalweg.cli.apply;

import org.jspecify.annotations.NullMarked;
