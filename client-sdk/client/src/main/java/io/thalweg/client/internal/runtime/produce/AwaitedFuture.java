package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.producer.RecordMetadata;
import java.util.concurrent.CompletableFuture;

/**
 * The future of a record whose sender is blocked on it. The application never sees it, so it has no callbacks, and
 * completes immediately instead of in the producer's callback queue.
 */
final class AwaitedFuture extends CompletableFuture<RecordMetadata> {}
