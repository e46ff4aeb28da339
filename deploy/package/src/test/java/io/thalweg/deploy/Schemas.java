package io.thalweg.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.certmanager.api.model.v1.Issuer;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.TLSRoute;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.openshift.api.model.monitoring.v1.PodMonitor;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import java.io.IOException;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Checks versions, fields and types of objects by models that are generated from the schemas of their kinds. */
final class Schemas {
    private static final StrictYaml YAML = new StrictYaml();
    private static final List<Class<?>> MODELS = List.of(
            StatefulSet.class,
            Service.class,
            ServiceAccount.class,
            ConfigMap.class,
            PodDisruptionBudget.class,
            NetworkPolicy.class,
            Ingress.class,
            Certificate.class,
            Issuer.class,
            PodMonitor.class,
            PrometheusRule.class,
            TLSRoute.class);

    private Schemas() {}

    static void check(List<JsonNode> objects) throws IOException {
        for (JsonNode object : objects) {
            String kind = object.get("kind").stringValue();
            Class<?> model = MODELS.stream()
                    .filter(each -> each.getSimpleName().equals(kind))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no model of " + kind));
            assertThat(object.get("apiVersion").stringValue()).isEqualTo(HasMetadata.getApiVersion(model));
            YAML.model(object, model);
        }
    }
}
