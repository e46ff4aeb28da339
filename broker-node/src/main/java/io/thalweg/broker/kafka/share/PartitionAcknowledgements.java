package io.thalweg.broker.kafka.share;

import io.thalweg.broker.runtime.share.ShareAccess;
import io.thalweg.broker.share.AckResult;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.broker.share.ShareSettingCatalogue;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.protocol.Errors;

/** The acknowledgements that one request has for one partition. Not thread-safe. */
final class PartitionAcknowledgements {

    private static final byte GAP = 0;
    private static final byte ACCEPT = 1;
    private static final byte RELEASE = 2;
    private static final byte REJECT = 3;
    private static final byte RENEW = 4;

    private final LockClaim claim;
    private final boolean mayRenew;
    private final List<Acknowledgement> ranges = new ArrayList<>();
    private long previousOffset = -1;
    private @Nullable String problem;

    /** @param mayRenew whether the request announces renewals */
    PartitionAcknowledgements(String member, boolean mayRenew) {
        this.claim = new LockClaim.Member(member);
        this.mayRenew = mayRenew;
    }

    /** @param types one for the whole batch, or one for each offset */
    void add(long firstOffset, long lastOffset, List<Byte> types) {
        if (firstOffset <= previousOffset || lastOffset < firstOffset || lastOffset == Long.MAX_VALUE) {
            problem = "Acknowledgement batches must have valid offsets in ascending order, and must not overlap.";
        } else if (types.size() != 1 && (types.isEmpty() || types.size() - 1 != lastOffset - firstOffset)) {
            problem = "An acknowledgement batch must have one type, or one for each offset.";
        } else {
            previousOffset = lastOffset;
            int start = 0;
            for (int end = 1; end <= types.size(); end++) {
                byte type = types.get(start);
                if (end == types.size()) {
                    addRange(firstOffset + start, lastOffset, type);
                } else if (types.get(end) != type) {
                    addRange(firstOffset + start, firstOffset + end - 1, type);
                    start = end;
                }
            }
        }
    }

    private void addRange(long firstOffset, long lastOffset, byte type) {
        // Every acquired offset is sent with its record. A gap is therefore a record that the client could not read.
        ShareOutcome outcome = switch (type) {
            case ACCEPT -> ShareOutcome.ACCEPT;
            case RELEASE -> ShareOutcome.RELEASE;
            case REJECT, GAP -> ShareOutcome.REJECT;
            case RENEW -> mayRenew ? ShareOutcome.RENEW : null;
            default -> null;
        };
        if (outcome == null) {
            problem = "The acknowledgement type " + type + " is not valid in this request.";
        } else {
            ranges.add(new Acknowledgement(firstOffset, lastOffset, claim, outcome, OptionalInt.empty(), ""));
        }
    }

    /** Completes when the outcomes are replicated, and never fails. Nothing is applied if any batch is malformed. */
    CompletableFuture<PartitionError> apply(ShareAccess access, ShareKey key) {
        if (problem != null) {
            return CompletableFuture.completedFuture(new PartitionError(Errors.INVALID_REQUEST, problem));
        }
        if (ranges.isEmpty()) {
            return CompletableFuture.completedFuture(PartitionError.NONE);
        }
        return access.acknowledge(key, ranges)
                .thenApply(this::firstError)
                .exceptionally(PartitionError::ofAcknowledgement);
    }

    private PartitionError firstError(List<AckResult> results) {
        for (int at = 0; at < results.size(); at++) {
            String cause = switch (results.get(at)) {
                case APPLIED -> null;
                case LOCK_LOST -> "the member does not hold their locks, which may have expired";
                case NO_DEAD_LETTER_TOPIC -> "the group has no dead-letter topic";
                case RENEWAL_DISABLED -> "the group has " + ShareSettingCatalogue.RENEW_ENABLE + "=false";
            };
            if (cause != null) {
                Acknowledgement range = ranges.get(at);
                return new PartitionError(
                        Errors.INVALID_RECORD_STATE,
                        "Offsets " + range.firstOffset() + " to " + range.lastOffset() + " cannot be acknowledged: "
                                + cause + ".");
            }
        }
        return PartitionError.NONE;
    }
}
