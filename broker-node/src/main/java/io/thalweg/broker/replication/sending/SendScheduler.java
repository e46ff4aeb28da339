package io.thalweg.broker.replication.sending;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of one replication stream: the credits that the follower granted and the partitions that want to
 * send. Partitions send round robin. One partition may have at most a quarter of the lane in flight, from its grant
 * until the follower acknowledges it. Nothing is sent without credit, but a grant allows one batch larger than its
 * share, so credit may go below zero by less than a batch.
 *
 * <p>Partitions that {@linkplain #requestBehind are behind} send while half of the credit is unused, and
 * otherwise as many bytes as the others. However many they are, they leave credit for new records.
 *
 * <p>Use: {@link #request} for each ReadForFollower action, then {@link #next} until null. For each grant read batches,
 * give them to the replica's {@code onBatchesRead}, call {@link #sent} if a Data came out of it, and then {@link
 * #ended} in any case. {@link #acked} with each Ack; {@link #granted} with each Credit; {@link #forget} with each
 * Matched, Diverged, Reset or Move that is sent. After any of these {@link #next} may have more.
 *
 * <p>Not thread-safe: the stream that owns it serialises the calls.
 */
public final class SendScheduler {
    private static final int SHARES = 4;

    private final int maxGrantBytes;
    private final long shareBytes;
    private long credit;
    private long reserved;
    private final Set<Integer> waiting = new LinkedHashSet<>();
    private final Set<Integer> behind = new LinkedHashSet<>();
    /** What the partitions that are behind may still send to match the others; at most a share. */
    private long owedBytes;

    private final Set<Integer> grantedBehind = new HashSet<>();
    private final Map<Integer, Long> grants = new HashMap<>();
    private final Map<Integer, SlotTraffic> traffic = new HashMap<>();

    /**
     * @param laneBytes the window that followers grant in all
     * @param maxGrantBytes bound on the bytes of one grant
     */
    public SendScheduler(long laneBytes, int maxGrantBytes) {
        this.maxGrantBytes = maxGrantBytes;
        this.shareBytes = Math.max(1, laneBytes / SHARES);
    }

    /** The follower grants this many bytes more. */
    public void granted(long bytes) {
        credit += bytes;
    }

    /** The partition has something to send. Asking twice is asking once. */
    public void request(int slot) {
        behind.remove(slot);
        waiting.add(slot);
    }

    /** As {@link #request}, for batches that are committed, so that no producer waits for them. */
    public void requestBehind(int slot) {
        waiting.remove(slot);
        behind.add(slot);
    }

    /** Who may send next; null if nobody waits, or there is no credit. A partition has one grant at a time. */
    public @Nullable SlotGrant next() {
        long available = credit - reserved;
        if (available <= 0) {
            return null;
        }
        SlotGrant grant = owedBytes > (long) maxGrantBytes * grantedBehind.size() || available > SHARES / 2 * shareBytes
                ? next(behind, available)
                : null;
        if (grant == null) {
            return next(waiting, available);
        }
        grantedBehind.add(grant.slot());
        return grant;
    }

    private @Nullable SlotGrant next(Set<Integer> candidates, long available) {
        Iterator<Integer> slots = candidates.iterator();
        while (slots.hasNext()) {
            int slot = slots.next();
            long share = shareBytes - underWay(slot);
            if (share > 0 && !grants.containsKey(slot)) {
                slots.remove();
                long bytes = Math.min(Math.min(share, available), maxGrantBytes);
                grants.put(slot, bytes);
                reserved += bytes;
                return new SlotGrant(slot, (int) bytes);
            }
        }
        return null;
    }

    /** A Data of this many batch bytes, whose last batch ends at {@code endOffset}, goes out. */
    public void sent(int slot, long bytes, long endOffset) {
        credit -= bytes;
        owedBytes = grantedBehind.contains(slot)
                ? Math.max(-maxGrantBytes, owedBytes - bytes)
                : Math.min(shareBytes, owedBytes + bytes);
        traffic.computeIfAbsent(slot, unused -> new SlotTraffic()).sent(bytes, endOffset);
    }

    /** The partition's grant is used, with or without a Data. */
    public void ended(int slot) {
        grantedBehind.remove(slot);
        Long bytes = grants.remove(slot);
        reserved -= bytes == null ? 0 : bytes;
    }

    /** The follower has stored the partition's log up to {@code logEnd}. */
    public void acked(int slot, long logEnd) {
        SlotTraffic slotTraffic = traffic.get(slot);
        if (slotTraffic != null && slotTraffic.acked(logEnd)) {
            traffic.remove(slot);
        }
    }

    /** The partition no longer sends on this stream, or begins anew: nothing of it is under way or wanted. */
    public void forget(int slot) {
        waiting.remove(slot);
        behind.remove(slot);
        traffic.remove(slot);
        ended(slot);
    }

    /** Bytes that may be sent at the moment; zero or less for none. */
    public long credit() {
        return credit;
    }

    private long underWay(int slot) {
        SlotTraffic slotTraffic = traffic.get(slot);
        return slotTraffic == null ? 0 : slotTraffic.bytes;
    }

    /** What one partition sent and the follower has not acknowledged. */
    private static final class SlotTraffic {
        private final ArrayDeque<Sent> messages = new ArrayDeque<>();
        private long bytes;

        void sent(long size, long endOffset) {
            messages.add(new Sent(size, endOffset));
            bytes += size;
        }

        /** Returns whether nothing is under way any more. */
        boolean acked(long logEnd) {
            Sent oldest = messages.peek();
            while (oldest != null && oldest.endOffset <= logEnd) {
                bytes -= oldest.bytes;
                messages.remove();
                oldest = messages.peek();
            }
            return messages.isEmpty();
        }
    }

    private record Sent(long bytes, long endOffset) {}
}
