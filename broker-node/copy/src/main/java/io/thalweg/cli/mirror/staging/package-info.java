/** What a mirror keeps in its target so that a promotion can end at a cut: docs/design/copies.md. */
@NullMarked
package io.thalweg.cli.mirror.staging;

import org.jspecify.annotations.NullMarked;
