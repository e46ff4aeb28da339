/** OpenTelemetry tracing. The application must provide the OpenTelemetry dependency. */
@NullMarked
package io.thalweg.client.tracing;

import org.jspecify.annotations.NullMarked;
