package io.thalweg.metadata.model;

import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A registered broker.
 *
 * @param epoch log index of the registration
 * @param drain whether it may get leaders and replicas; a new incarnation may
 * @param storage what its storage was last known to hold
 * @param producerBlock last block of producer ids of this epoch
 */
public record Broker(
        BrokerRegistration registration,
        BrokerEpoch epoch,
        BrokerState state,
        Drain drain,
        StorageSequences storage,
        ProducerBlock producerBlock,
        Degradation degradation) {

    /** A broker as it is right after registering at {@code epoch}: fenced, not draining, storage as recovered. */
    public static Broker registered(BrokerRegistration registration, BrokerEpoch epoch) {
        long position = registration.storagePosition();
        StorageSequences storage = new StorageSequences(position, position);
        return new Broker(
                registration, epoch, BrokerState.FENCED, Drain.NONE, storage, ProducerBlock.NONE, Degradation.NEVER);
    }

    public BrokerId id() {
        return registration.id();
    }

    public UUID incarnation() {
        return registration.incarnation();
    }

    public UUID storageId() {
        return registration.storageId();
    }

    public SortedMap<String, Endpoint> listeners() {
        return registration.listeners();
    }

    /** Endpoint of the listener of that name, or null. */
    public @Nullable Endpoint listener(String name) {
        return registration.listeners().get(name);
    }

    /** Failure domain, empty for none. */
    public String rack() {
        return registration.rack();
    }

    public BrokerSecurity security() {
        return registration.security();
    }

    public boolean active() {
        return state == BrokerState.ACTIVE;
    }

    /** Hands off its leaderships, and is the last resort for new replicas. */
    public boolean draining() {
        return drain != Drain.NONE;
    }

    /** Serves still, and is on its way out. */
    public boolean stopping() {
        return drain == Drain.STOPPING && active();
    }

    /** Leads and is in sync only where no healthy broker can replace it. */
    public boolean degraded() {
        return degradation.rank() > 0;
    }

    /** Whether it may join holder sets. A drain must not keep out a broker that a demotion has removed from them. */
    public boolean mayJoin() {
        return active() && (!draining() || degradation.index() > 0 && !stopping());
    }

    public BrokerIdentity identity() {
        return new BrokerIdentity(id(), epoch);
    }

    /** Whether this life of the broker is the one that the holder entry names. */
    public boolean validates(Holder holder) {
        return holder.broker().equals(id()) && holder.epoch().equals(epoch);
    }

    public Broker withState(BrokerState next) {
        return new Broker(registration, epoch, next, drain, storage, producerBlock, degradation);
    }

    public Broker withSecurity(BrokerSecurity next) {
        return new Broker(registration.withSecurity(next), epoch, state, drain, storage, producerBlock, degradation);
    }

    public Broker withDrain(Drain next) {
        return new Broker(registration, epoch, state, next, storage, producerBlock, degradation);
    }

    public Broker withDegradation(Degradation next) {
        return new Broker(registration, epoch, state, drain, storage, producerBlock, next);
    }

    public Broker withStorage(StorageSequences next) {
        return new Broker(registration, epoch, state, drain, next, producerBlock, degradation);
    }

    public Broker withProducerBlock(ProducerBlock next) {
        return new Broker(registration, epoch, state, drain, storage, next, degradation);
    }
}
