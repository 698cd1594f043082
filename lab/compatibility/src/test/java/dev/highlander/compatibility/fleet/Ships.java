package dev.highlander.compatibility.fleet;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.processing.dependent.CRUDKubernetesBulkDependentResource;
import io.javaoperatorsdk.operator.processing.dependent.KubernetesBulkDependentResource;
import io.javaoperatorsdk.operator.processing.dependent.kubernetes.KubernetesDependentResource;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A bulk dependent resource with one ConfigMap per ship. */
public class Ships extends KubernetesDependentResource<ConfigMap, Fleet>
        implements
            CRUDKubernetesBulkDependentResource<ConfigMap, Fleet>,
            KubernetesBulkDependentResource<ConfigMap, Fleet> {
    @Override
    public Map<ResourceID, ConfigMap> desiredResources(Fleet fleet, Context<Fleet> context) {
        return fleet.getSpec().ships.stream()
                .map(ship -> new ConfigMapBuilder().withNewMetadata()
                        .withName(fleet.getMetadata().getName() + "-" + ship)
                        .withNamespace(fleet.getMetadata().getNamespace()).endMetadata().addToData("name", ship)
                        .build())
                .collect(Collectors.toMap(ResourceID::fromResource, Function.identity()));
    }
}
