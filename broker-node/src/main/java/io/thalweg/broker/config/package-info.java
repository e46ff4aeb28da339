/**
 * What the operator may set: the catalogue of keys, where values come from (file, environment, flags) and the typed,
 * validated records from which {@code app} builds a broker.
 */
@NullMarked
package io.thalweg.broker.config;

import org.jspecify.annotations.NullMarked;
