package io.thalweg.broker.rpc.keys;

import io.thalweg.broker.keys.KeyLookup;
import io.thalweg.broker.keys.KeyResult;
import io.thalweg.broker.keys.KeyVisibility;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.proto.v1.KeyReader;
import io.thalweg.proto.v1.LatestRequest;
import io.thalweg.proto.v1.PeerKeyRequest;
import io.thalweg.proto.v1.PeerKeyResponse;
import java.util.List;

/** Converts the fields with which a transaction reads its own records and checks versions. Pure. */
final class ReaderMessages {
    private ReaderMessages() {}

    /** No transaction has the number of an unset reader. */
    static KeyVisibility visibility(PeerKeyRequest request) {
        LatestRequest latest = request.getLatest();
        KeyReader reader = readerOf(request);
        long below = latest.hasVersionBelow() ? Math.max(0, latest.getVersionBelow()) : Long.MAX_VALUE;
        return new KeyVisibility(reader.getProducerId(), reader.getTransactionNumber(), below, List.of());
    }

    private static KeyReader readerOf(PeerKeyRequest request) {
        return request.hasLatest()
                ? request.getLatest().getReader()
                : request.getHistory().getReader();
    }

    static PeerKeyResponse found(PeerKeyRequest request, KeyLookup lookup, Truncation truncation) {
        PeerKeyResponse found = request.getLatest().hasVersionBelow()
                ? version(request, lookup, truncation)
                : truncation.ofPage(request.getHistory(), KeyMessages.found(request, lookup.result()));
        if (readerOf(request).getTransactionNumber() == TransactionNumbers.UNKNOWN) {
            return found;
        }
        PeerKeyResponse.Builder response = found.toBuilder();
        if (found.hasLatest()) {
            response.getLatestBuilder().setReaderApplied(true);
        } else if (found.hasHistory()) {
            response.getHistoryBuilder().setReaderApplied(true);
        }
        return response.build();
    }

    static PeerKeyResponse version(PeerKeyRequest request, KeyLookup lookup, Truncation truncation) {
        KeyResult result = lookup.result();
        Failure refusal =
                request.getLatest().getMustBeNew() && result.records().isEmpty() ? truncation.ofNewKey() : null;
        if (refusal != null) {
            return KeyMessages.problem(refusal);
        }
        PeerKeyResponse.Builder response = PeerKeyResponse.newBuilder().setReadBytes(result.readBytes());
        response.getLatestBuilder()
                .setPartition(request.getPartition())
                .getVersionBuilder()
                .setOffset(
                        result.records().isEmpty()
                                ? -1
                                : result.records().getFirst().offset())
                .setAbsent(result.latest() == null)
                .setLocked(!lookup.passed().isEmpty());
        return response.build();
    }
}
