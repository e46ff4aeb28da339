package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.RowKind;
import io.thalweg.broker.coordinator.StoredCalls;
import io.thalweg.broker.runtime.coordinator.Shard;

/** The stored results of admin calls in one term. */
record CallDriver(StoredCalls calls) implements Shard {

    @Override
    public boolean owns(byte[] key) {
        return key[0] == RowKind.CALL_RESULT.code;
    }

    @Override
    public void restore(byte[] key, byte[] value) {
        calls.restore(key, value);
    }

    @Override
    public void start() {
        calls.start();
    }

    @Override
    public void onTick() {}
}
