package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.retry.BrokerError;
import org.jspecify.annotations.Nullable;

/**
 * A route that ends while no broker lets the client in. The first attempt is still made if there is a broker to ask:
 * the credential may have been replaced a moment ago.
 */
record UnlessLockedOut(ClusterWatch watch, RetriedCall.Route route) implements RetriedCall.Route {

    @Override
    public @Nullable BrokerAddress target() {
        BrokerAddress target = route.target();
        if (target == null) {
            requireAdmission();
        }
        return target;
    }

    @Override
    public boolean mayStartInline() {
        return route.mayStartInline();
    }

    @Override
    public boolean learn(BrokerError error) {
        return route.learn(error);
    }

    @Override
    public @Nullable BrokerError problem() {
        return route.problem();
    }

    @Override
    public boolean isFinal(BrokerError error) {
        if (route.isFinal(error)) {
            return true;
        }
        requireAdmission();
        return false;
    }

    private void requireAdmission() {
        ThalwegException lockOut = watch.lockOut();
        if (lockOut != null) {
            throw lockOut;
        }
    }
}
