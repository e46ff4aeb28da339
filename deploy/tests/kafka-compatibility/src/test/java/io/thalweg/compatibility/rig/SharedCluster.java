package io.thalweg.compatibility.rig;

import io.thalweg.harness.ChildProcessCheck;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Gives all tests of a run the same {@link Cluster}. Each test has topics and groups of its own. */
public final class SharedCluster implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Cluster.class;
    }

    @Override
    public Cluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Cluster cluster = context.getRoot()
                .getStore(ExtensionContext.Namespace.GLOBAL)
                .computeIfAbsent(Cluster.class, type -> Cluster.open(), Cluster.class);
        ChildProcessCheck.exempt(context, cluster::isBroker);
        // A test that failed may have left a broker dead.
        cluster.heal();
        return cluster;
    }
}
