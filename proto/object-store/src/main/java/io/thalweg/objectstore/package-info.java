/** Object storage for backups and tiering: a directory, or a bucket of an S3-compatible server. */
@NullMarked
package io.thalweg.objectstore;

import org.jspecify.annotations.NullMarked;
