package dev.highlander.compatibility.site;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.processing.dependent.kubernetes.CRUDKubernetesDependentResource;

/** The site's dependent Service. */
public class Front extends CRUDKubernetesDependentResource<Service, Site> {
    @Override
    protected Service desired(Site site, Context<Site> context) {
        String name = site.getMetadata().getName();
        return new ServiceBuilder().withNewMetadata().withName(name).withNamespace(site.getMetadata().getNamespace())
                .endMetadata().withNewSpec().addToSelector("site", name).addNewPort().withName("http").withPort(80)
                .withNewTargetPort(8080).endPort().endSpec().build();
    }
}
