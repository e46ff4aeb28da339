/** What runs in a process of its own, with nothing but a version of Kafka's client. */
@NullMarked
package io.thalweg.compatibility.program;

import org.jspecify.annotations.NullMarked;
