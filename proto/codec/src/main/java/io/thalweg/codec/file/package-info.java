/** Reads text files, and writes small files durably. Every package may import this one. */
@NullMarked
package io.thalweg.codec.file;

import org.jspecify.annotations.NullMarked;
