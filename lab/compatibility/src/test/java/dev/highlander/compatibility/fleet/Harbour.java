package dev.highlander.compatibility.fleet;

import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.dependent.DependentResource;
import io.javaoperatorsdk.operator.processing.dependent.kubernetes.CRUDKubernetesDependentResource;
import io.javaoperatorsdk.operator.processing.dependent.workflow.Condition;

/** The dependent ServiceAccount of a fleet that has a harbour. */
public class Harbour extends CRUDKubernetesDependentResource<ServiceAccount, Fleet> {
    @Override
    protected ServiceAccount desired(Fleet fleet, Context<Fleet> context) {
        return new ServiceAccountBuilder().withNewMetadata().withName(fleet.getMetadata().getName() + "-harbour")
                .withNamespace(fleet.getMetadata().getNamespace()).endMetadata().build();
    }

    /** The condition for creating the harbour. */
    static class Wanted implements Condition<ServiceAccount, Fleet> {
        @Override
        public boolean isMet(DependentResource<ServiceAccount, Fleet> harbour, Fleet fleet, Context<Fleet> context) {
            return fleet.getSpec().harbour;
        }
    }
}
