package io.thalweg.broker.app;

import io.thalweg.broker.membership.HeartbeatSource;
import io.thalweg.broker.membership.Watchdog;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Vitals;

/** What the heartbeats of this broker tell. */
record NodeHeartbeat(SessionEvents events, NodeStorage storage, ImageView view, BrokerId self, Watchdog watchdog)
        implements HeartbeatSource {

    @Override
    public long appliedImageIndex() {
        return events.appliedIndex();
    }

    @Override
    public long storageSynced() {
        return storage.store().syncedSequence();
    }

    @Override
    public long storageWritten() {
        return storage.store().writtenSequence();
    }

    @Override
    public Vitals vitals() {
        return watchdog.vitals();
    }

    @Override
    public int leaders() {
        return view.image().partitionsLedBy(self).size();
    }
}
