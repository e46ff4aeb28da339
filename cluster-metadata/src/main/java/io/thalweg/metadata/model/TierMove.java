package io.thalweg.metadata.model;

import java.util.List;

/**
 * A move of the tier to another location. Until the switch, brokers read the old location and change both.
 *
 * @param other the new location before the switch, and the old one after it
 * @param index the metadata index at which the move began, or switched
 * @param awaited the brokers that may still write only to the old location
 */
public record TierMove(TierLocation other, boolean switched, long index, List<BrokerId> awaited) {

    public TierMove {
        awaited = List.copyOf(awaited);
    }
}
