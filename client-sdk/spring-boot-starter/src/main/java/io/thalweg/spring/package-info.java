/** The public API of the Spring Boot starter: listener annotations, the template and customization hooks. */
@NullMarked
package io.thalweg.spring;

import org.jspecify.annotations.NullMarked;
