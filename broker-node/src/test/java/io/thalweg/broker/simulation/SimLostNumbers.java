package io.thalweg.broker.simulation;

import io.thalweg.broker.app.SurvivorNumbers;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Topic;

/** Makes most quorum recoveries skip offsets, and has the oracle check that those issue none twice. */
final class SimLostNumbers {
    private SimLostNumbers() {}

    static ClusterImage skip(Simulation simulation, ClusterImage stored, SimBroker survivor, ClusterImage recovered) {
        boolean reuse = simulation.clock().chance(0.3);
        if (!reuse) {
            for (Partition partition : recovered.partitions()) {
                Topic topic = recovered.topic(partition.topic());
                if (topic != null && !topic.internal()) {
                    simulation.oracle().committed(partition.uid()).forbidReuse();
                }
            }
        }
        var numbers =
                new SurvivorNumbers(stored, survivor.id(), survivor.store().recover(), stored.timeMillis(), reuse);
        return numbers.skip(recovered);
    }

    /** Only a recovery writes wide gaps in the simulation. */
    static boolean isSkip(RecordBatch batch) {
        return batch.isControl() && batch.isSparse();
    }
}
