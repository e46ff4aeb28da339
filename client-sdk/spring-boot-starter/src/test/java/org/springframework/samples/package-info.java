/** Stands in for an application that is derived from one of Spring's samples. */
@NullMarked
package org.springframework.samples;

import org.jspecify.annotations.NullMarked;
