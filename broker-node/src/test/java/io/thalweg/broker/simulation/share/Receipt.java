package io.thalweg.broker.simulation.share;

import io.thalweg.broker.runtime.share.Acquired;
import io.thalweg.broker.share.LockClaim;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** One delivery of one record, as its worker knows it. */
record Receipt(long offset, long stateEpoch, long ownerEpoch, int deliveryCount, int lockMillis) {
    static List<Receipt> allOf(Acquired acquired) {
        List<Receipt> receipts = new ArrayList<>();
        for (Acquired.Part part : acquired.parts()) {
            if (part instanceof Acquired.Single single) {
                receipts.add(of(acquired, single.offset(), single.deliveryCount()));
            } else if (part instanceof Acquired.WholeBatch whole) {
                LongStream.range(whole.batch().baseOffset(), whole.batch().nextOffset())
                        .forEach(offset -> receipts.add(of(acquired, offset, whole.deliveryCount())));
            }
        }
        return receipts;
    }

    private static Receipt of(Acquired acquired, long offset, int deliveryCount) {
        return new Receipt(offset, acquired.stateEpoch(), acquired.ownerEpoch(), deliveryCount, acquired.lockMillis());
    }

    LockClaim claim() {
        return new LockClaim.Delivery(stateEpoch, ownerEpoch, deliveryCount);
    }
}
