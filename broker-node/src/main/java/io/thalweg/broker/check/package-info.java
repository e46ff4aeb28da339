/** What {@code thalweg server --check} finds out about a host, and how it judges that. For {@code app} only. */
@NullMarked
package io.thalweg.broker.check;

import org.jspecify.annotations.NullMarked;
