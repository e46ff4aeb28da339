/** What an operator needs to run a mirror as a standby: the fence, metrics, and following access. */
@NullMarked
package io.thalweg.cli.mirror.standby;

import org.jspecify.annotations.NullMarked;
