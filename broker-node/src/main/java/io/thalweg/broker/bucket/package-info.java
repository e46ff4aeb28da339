/** Implements the tier's port with an S3 bucket or a directory. */
@NullMarked
package io.thalweg.broker.bucket;

import org.jspecify.annotations.NullMarked;
