/** Translates Confluent's schema registry API to {@code SchemaService}, which makes all decisions. */
@NullMarked
package io.thalweg.broker.rpc.rest;

import org.jspecify.annotations.NullMarked;
