/** What the pods of {@code deploy/kubernetes} run before their broker. */
@NullMarked
package io.thalweg.cli.kubernetes;

import org.jspecify.annotations.NullMarked;
