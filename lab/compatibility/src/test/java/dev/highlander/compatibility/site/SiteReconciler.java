package dev.highlander.compatibility.site;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.Workflow;
import io.javaoperatorsdk.operator.api.reconciler.dependent.Dependent;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/** Reconciles sites with a managed workflow. */
@Workflow(dependents = {
    @Dependent(name = "page", type = PageMap.class),
    @Dependent(name = "servers", type = Servers.class, dependsOn = "page", readyPostcondition = Servers.Ready.class),
    @Dependent(type = Front.class, dependsOn = "servers")})
@ControllerConfiguration(name = "site", finalizerName = "web.example.com/announced")
public class SiteReconciler implements Reconciler<Site>, Cleaner<Site> {
    /** The sites whose cleanup has run, standing in for an external side effect. */
    final ConcurrentLinkedQueue<String> farewells = new ConcurrentLinkedQueue<>();

    @Override
    public List<EventSource<?, Site>> prepareEventSources(EventSourceContext<Site> context) {
        InformerEventSourceConfiguration<Secret> secrets = InformerEventSourceConfiguration
                .from(Secret.class, Site.class)
                .withSecondaryToPrimaryMapper(secret -> context.getPrimaryCache()
                        .list(site -> secret.getMetadata().getName().equals(site.getSpec().secret))
                        .map(ResourceID::fromResource).collect(Collectors.toSet()))
                .withPrimaryToSecondaryMapper((Site site) -> site.getSpec().secret == null
                        ? Set.of()
                        : Set.of(new ResourceID(site.getSpec().secret, site.getMetadata().getNamespace())))
                .withNamespacesInheritedFromController().build();
        return List.of(new InformerEventSource<>(secrets, context));
    }

    @Override
    public UpdateControl<Site> reconcile(Site site, Context<Site> context) {
        Site told = new Site();
        told.setMetadata(new ObjectMetaBuilder().withName(site.getMetadata().getName())
                .withNamespace(site.getMetadata().getNamespace()).build());
        Site.Status status = new Site.Status();
        status.text = context.getSecondaryResource(ConfigMap.class).map(page -> page.getData().get("text")).orElse("");
        status.ready = context.getSecondaryResource(Deployment.class)
                .map(servers -> servers.getStatus().getReadyReplicas()).orElse(0);
        told.setStatus(status);
        return UpdateControl.patchStatus(told);
    }

    @Override
    public DeleteControl cleanup(Site site, Context<Site> context) {
        farewells.add(site.getMetadata().getName());
        return DeleteControl.defaultDelete();
    }
}
