package io.thalweg.metadata.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The results of recent admin calls, oldest first. Immutable.
 *
 * <p>Each user has two shares of the table, one for retried calls and one for the others. A full table drops the oldest
 * results of the largest share, so many calls of one user displace neither the results of another user nor the rare
 * ones that fence a late attempt. Voters apply this rule, so changing it needs a new feature level.
 */
public record CallResults(List<CallResult> all) {

    public static final CallResults EMPTY = new CallResults(List.of());

    private static final int ENTRY_BYTES = 256;

    private record ShareId(long user, boolean retried) {}

    private static final class UserShare {
        final Deque<CallResult> results = new ArrayDeque<>();
        long bytes;
    }

    public CallResults {
        all = List.copyOf(all);
    }

    public @Nullable CallResult find(UUID call) {
        for (CallResult each : all) {
            if (each.attempt().call().equals(call)) {
                return each;
            }
        }
        return null;
    }

    /** Adds or replaces a result. {@code removed} receives the replaced result and the dropped ones. */
    public CallResults with(CallResult result, int maxBytes, Consumer<CallResult> removed) {
        List<CallResult> next = new ArrayList<>(all.size() + 1);
        long bytes = bytesOf(result);
        for (CallResult each : all) {
            if (each.attempt().call().equals(result.attempt().call())) {
                removed.accept(each);
            } else {
                next.add(each);
                bytes += bytesOf(each);
            }
        }
        if (bytes > maxBytes) {
            // An eighth is freed at once, so that few calls pay for the grouping.
            drop(next.subList(0, startOfNewest(next, maxBytes / 8)), bytes - maxBytes * 7L / 8, removed);
        }
        next.add(result);
        return new CallResults(next);
    }

    /** The newest results are never dropped, because their calls may still be running. */
    private static int startOfNewest(List<CallResult> results, int bytes) {
        int start = results.size();
        int kept = 0;
        while (start > 0 && kept < bytes) {
            kept += bytesOf(results.get(--start));
        }
        return start;
    }

    private static void drop(List<CallResult> results, long bytes, Consumer<CallResult> removed) {
        Map<ShareId, UserShare> shares = new LinkedHashMap<>();
        for (CallResult each : results) {
            UserShare share = shares.computeIfAbsent(
                    new ShareId(each.attempt().user(), each.attempt().isRetry()), id -> new UserShare());
            share.results.add(each);
            share.bytes += bytesOf(each);
        }
        Set<UUID> dropped = new HashSet<>();
        long freed = 0;
        while (freed < bytes && dropped.size() < results.size()) {
            UserShare largest = shares.values().stream()
                    .reduce((first, later) -> later.bytes > first.bytes ? later : first)
                    .orElseThrow();
            CallResult oldest = largest.results.remove();
            largest.bytes -= bytesOf(oldest);
            freed += bytesOf(oldest);
            dropped.add(oldest.attempt().call());
            removed.accept(oldest);
        }
        results.removeIf(each -> dropped.contains(each.attempt().call()));
    }

    private static int bytesOf(CallResult result) {
        return ENTRY_BYTES
                + result.response().length()
                + Integer.BYTES * result.step().items().size();
    }
}
