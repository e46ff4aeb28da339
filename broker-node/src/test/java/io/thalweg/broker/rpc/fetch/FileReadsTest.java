package io.thalweg.broker.rpc.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.CommittedFiles;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.proto.v1.OpenPartition;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class FileReadsTest {
    @Test
    @SuppressWarnings("NullAway") // Opening uses none of the missing parts.
    void shouldPreferLargerResponsesOnlyWhileReadsSucceed() {
        int small = 512 << 10;
        ClassLoader loader = getClass().getClassLoader();
        var found = new ArrayDeque<CommittedFiles>();
        for (int bytes : List.of(small, 100)) {
            var files = (BatchFiles) Proxy.newProxyInstance(
                    loader, new Class<?>[] {BatchFiles.class}, (proxy, method, arguments) -> bytes);
            found.add(new CommittedFiles(files, new CommittedBatches(List.of(), 1, 1, 0, 1)));
        }
        var partitions = (PartitionAccess) Proxy.newProxyInstance(
                loader, new Class<?>[] {PartitionAccess.class}, (proxy, method, arguments) -> found.poll());
        var reads = new FileReads(new FetchParts(null, partitions, null, null, null, null, null, null));
        var subscription = new FetchSubscription(OpenPartition.getDefaultInstance(), null, reads);

        assertThat(reads.preferredBytes(small)).isEqualTo(small);
        assertThat(reads.open(subscription, small)).isNotNull();
        assertThat(reads.preferredBytes(small)).isEqualTo(FileReads.MAX_BYTES);
        assertThat(reads.open(subscription, 100)).isNotNull();
        assertThat(reads.preferredBytes(small)).isEqualTo(FileReads.MAX_BYTES);
        assertThat(reads.open(subscription, small)).isNull();
        assertThat(reads.preferredBytes(small)).isEqualTo(small);
    }

    @Test
    @SuppressWarnings("NullAway") // The response uses none of the missing parts.
    void shouldNotQueueTheWorkOfAFilePayloadBehindReads() {
        List<Runnable> reads = new ArrayList<>();
        List<Runnable> fileMoves = new ArrayList<>();
        var parts = new FetchParts(null, null, null, null, reads::add, fileMoves::add, null, null);
        var files = (BatchFiles) Proxy.newProxyInstance(
                BatchFiles.class.getClassLoader(), new Class<?>[] {BatchFiles.class}, (proxy, method, arguments) -> 1);
        FetchAnswer response = new FileReads(parts)
                .response(1, new CommittedFiles(files, new CommittedBatches(List.of(), 1, 1, 0, 1)));

        Objects.requireNonNull(response.files()).release();

        assertThat(reads).isEmpty();
        assertThat(fileMoves).hasSize(1);
    }
}
