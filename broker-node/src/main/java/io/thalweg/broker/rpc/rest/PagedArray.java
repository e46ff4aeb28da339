package io.thalweg.broker.rpc.rest;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Joins the pages of a list into one JSON array, and applies {@code offset} and {@code limit}. */
final class PagedArray {
    static final int MAX_BYTES = 16 << 20;

    /** @param nextToken empty on the last page */
    record Page(List<?> elements, String nextToken) {}

    private final RestCall call;
    private final Function<String, CompletableFuture<Page>> pages;
    private ByteString json = ByteString.copyFromUtf8("[");
    private int toSkip;
    private int remaining;

    private PagedArray(RestCall call, Function<String, CompletableFuture<Page>> pages) {
        this.call = call;
        this.pages = pages;
        this.toSkip = Math.max(0, call.number("offset"));
        this.remaining = call.number("limit") < 0 ? Integer.MAX_VALUE : call.number("limit");
    }

    /** @param pages returns the page of a token */
    static CompletableFuture<ByteString> collect(RestCall call, Function<String, CompletableFuture<Page>> pages) {
        var array = new PagedArray(call, pages);
        return pages.apply("").thenCompose(array::append);
    }

    private CompletableFuture<ByteString> append(Page page) {
        List<?> selected =
                page.elements().stream().skip(toSkip).limit(remaining).toList();
        toSkip = Math.max(0, toSkip - page.elements().size());
        remaining -= selected.size();
        if (!selected.isEmpty()) {
            ByteString array = RestJson.write(selected);
            json = json.concat(ByteString.copyFromUtf8(json.size() == 1 ? "" : ","))
                    .concat(array.substring(1, array.size() - 1));
        }
        if (json.size() > MAX_BYTES) {
            throw new RestException(
                    RestException.UNPROCESSABLE,
                    "The list exceeds 16 MiB. Request it in parts, with offset and limit.");
        }
        call.reserve(json.size());
        return remaining == 0 || page.nextToken().isEmpty()
                ? CompletableFuture.completedFuture(json.concat(ByteString.copyFromUtf8("]")))
                : pages.apply(page.nextToken()).thenCompose(this::append);
    }
}
