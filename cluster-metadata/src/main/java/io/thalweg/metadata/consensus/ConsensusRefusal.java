package io.thalweg.metadata.consensus;

import io.thalweg.metadata.model.FeatureLevel;

/** This voter must not take part with the data that it has. The message says why and what to do. */
public final class ConsensusRefusal extends RuntimeException {

    /** @param message cause and remedy */
    public ConsensusRefusal(String message) {
        super(message);
    }

    ConsensusRefusal(String message, Throwable cause) {
        super(message, cause);
    }

    /** Throws unless this version can apply the commands of the feature level. */
    static void requireSupported(int featureLevel) {
        if (featureLevel > FeatureLevel.SUPPORTED) {
            throw new ConsensusRefusal("the cluster has feature level " + featureLevel + ", but this version supports "
                    + FeatureLevel.SUPPORTED + " (FEATURE_LEVEL_UNSUPPORTED): start this broker with a newer version");
        }
    }
}
