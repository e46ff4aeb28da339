package io.thalweg.metadata.command;

import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierSource;
import java.util.List;
import java.util.UUID;

/** The content of a {@link Command.ChangeTier}. */
public sealed interface TierChange {

    /** Calls the method of the handler that belongs to this change. */
    <R> R dispatch(Handler<R> handler);

    default Command command() {
        return new Command.ChangeTier(this);
    }

    /** One method per change. */
    interface Handler<R> {
        R enable(Enable change);

        R attach(Attach change);

        R advance(Advance change);

        R commitCatalog(CommitCatalog change);
    }

    /** Enables tiering. If it is already enabled with this location, the first tier id stays. */
    record Enable(TierLocation location, UUID tierId) implements TierChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.enable(this);
        }
    }

    /** Creates a topic whose partitions begin with the segments of another. It has no records that could be lost. */
    record Attach(Command.CreateTopic topic, TierSource source) implements TierChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.attach(this);
        }
    }

    /** Replaces the roots of partitions that the proposer leads; each item is decided separately. */
    record Advance(BrokerIdentity proposer, List<TierProposal> items) implements TierChange {
        public Advance {
            items = List.copyOf(items);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.advance(this);
        }
    }

    /** Records that the catalog in the bucket reflects the image of this index. A lower index has no effect. */
    record CommitCatalog(long imageIndex) implements TierChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.commitCatalog(this);
        }
    }
}
