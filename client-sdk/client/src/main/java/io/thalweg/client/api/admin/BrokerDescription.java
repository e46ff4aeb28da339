package io.thalweg.client.api.admin;

import io.thalweg.client.api.BrokerAddress;

/**
 * A registered broker.
 *
 * @param id the broker id
 * @param epoch the broker epoch, which increases with every start of the broker
 * @param address the address for clients
 * @param rack the rack, or empty if none is set
 * @param state the current state
 * @param leaders the number of partitions that the broker leads
 * @param replicas the number of replicas on the broker
 */
public record BrokerDescription(
        int id, long epoch, BrokerAddress address, String rack, BrokerState state, int leaders, int replicas) {}
