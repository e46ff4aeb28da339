package io.thalweg.broker.rpc.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.CommittedFiles;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class FileReadsTest {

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
