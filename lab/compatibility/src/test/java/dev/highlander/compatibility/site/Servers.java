package dev.highlander.compatibility.site;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.dependent.DependentResource;
import io.javaoperatorsdk.operator.processing.dependent.kubernetes.CRUDKubernetesDependentResource;
import io.javaoperatorsdk.operator.processing.dependent.workflow.Condition;
import java.util.Map;

/** The site's dependent Deployment, which rolls when the site's Secret changes. */
public class Servers extends CRUDKubernetesDependentResource<Deployment, Site> {
    static final String SECRET = "web.example.com/secret-version";

    @Override
    protected Deployment desired(Site site, Context<Site> context) {
        String name = site.getMetadata().getName();
        String secret = context.getSecondaryResource(Secret.class)
                .map(found -> found.getMetadata().getResourceVersion()).orElse("none");
        return new DeploymentBuilder().withNewMetadata().withName(name).withNamespace(site.getMetadata().getNamespace())
                .endMetadata().withNewSpec().withReplicas(site.getSpec().replicas)
                .withNewSelector().addToMatchLabels("site", name).endSelector()
                .withNewTemplate().withNewMetadata().addToLabels("site", name).addToAnnotations(SECRET, secret)
                .endMetadata().withNewSpec().withTerminationGracePeriodSeconds(1L)
                .addNewContainer().withName("server").withImage("none").withCommand("sleep", "1000")
                .addNewEnv().withName("SITE").withValue(name).endEnv()
                .withNewResources().withRequests(Map.of("cpu", new io.fabric8.kubernetes.api.model.Quantity("0.001")))
                .endResources().endContainer().endSpec().endTemplate().endSpec().build();
    }

    /** Whether all desired replicas are ready. */
    public static class Ready implements Condition<Deployment, Site> {
        @Override
        public boolean isMet(DependentResource<Deployment, Site> servers, Site site, Context<Site> context) {
            return servers.getSecondaryResource(site, context).map(Deployment::getStatus)
                    .map(status -> status.getReadyReplicas() != null
                            && status.getReadyReplicas() >= site.getSpec().replicas)
                    .orElse(false);
        }
    }
}
