/** What restore and mirror share: topics, logs and groups of a cluster that becomes a copy of another one. */
@NullMarked
package io.thalweg.cli.copy;

import org.jspecify.annotations.NullMarked;
