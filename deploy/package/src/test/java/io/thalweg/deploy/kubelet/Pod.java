package io.thalweg.deploy.kubelet;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.thalweg.deploy.KubernetesManifests;
import java.util.HashMap;
import java.util.Map;

/** @param set the revision that the pod was made from */
record Pod(StatefulSet set, int ordinal, RunningContainer running, boolean ready) {

    static Container containerOf(StatefulSet set) {
        PodSpec spec = set.getSpec().getTemplate().getSpec();
        assertThat(spec.getInitContainers()).as("not supported").isEmpty();
        assertThat(spec.getContainers())
                .singleElement()
                .matches(container -> container.getCommand().isEmpty());
        return spec.getContainers().get(0);
    }

    String name() {
        return set.getMetadata().getName() + "-" + ordinal;
    }

    String namespace() {
        return KubernetesManifests.namespace(set);
    }

    PodNetwork.Sandbox sandbox() {
        return running.spec().sandbox();
    }

    int port(String name) {
        return KubernetesManifests.port(containerOf(set), name);
    }

    Pod withReady(boolean now) {
        return new Pod(set, ordinal, running, now);
    }

    boolean isEndpointOf(Service service) {
        Map<String, String> labels =
                new HashMap<>(set.getSpec().getTemplate().getMetadata().getLabels());
        labels.put("apps.kubernetes.io/pod-index", Integer.toString(ordinal));
        return KubernetesManifests.namespace(service).equals(namespace())
                && labels.entrySet().containsAll(service.getSpec().getSelector().entrySet())
                && (ready || Boolean.TRUE.equals(service.getSpec().getPublishNotReadyAddresses()));
    }
}
