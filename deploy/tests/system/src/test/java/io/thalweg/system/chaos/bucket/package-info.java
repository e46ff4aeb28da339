/** A real S3 server, and faults between it and the brokers. */
@NullMarked
package io.thalweg.system.chaos.bucket;

import org.jspecify.annotations.NullMarked;
