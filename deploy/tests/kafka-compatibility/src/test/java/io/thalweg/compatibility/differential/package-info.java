/** Sends the same requests to Apache Kafka and to Thalweg, and compares the responses. See docs/testing.md. */
@NullMarked
package io.thalweg.compatibility.differential;

import org.jspecify.annotations.NullMarked;
