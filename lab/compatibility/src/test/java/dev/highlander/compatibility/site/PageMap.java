package dev.highlander.compatibility.site;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.processing.dependent.kubernetes.BooleanWithUndefined;
import io.javaoperatorsdk.operator.processing.dependent.kubernetes.CRUDKubernetesDependentResource;
import io.javaoperatorsdk.operator.processing.dependent.kubernetes.KubernetesDependent;

/** The dependent ConfigMap with the page's text. */
@KubernetesDependent(useSSA = BooleanWithUndefined.TRUE)
public class PageMap extends CRUDKubernetesDependentResource<ConfigMap, Site> {
    @Override
    protected ConfigMap desired(Site site, Context<Site> context) {
        return new ConfigMapBuilder().withNewMetadata().withName(site.getMetadata().getName() + "-page")
                .withNamespace(site.getMetadata().getNamespace()).endMetadata()
                .addToData("text", site.getSpec().text).build();
    }
}
