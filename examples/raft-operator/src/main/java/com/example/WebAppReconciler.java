package com.example;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import java.util.Map;

/** Gives a WebApp a Deployment and a Service of the same name. Replace this with your own logic. */
final class WebAppReconciler {
    static final String LABEL = "example.com/webapp";

    private WebAppReconciler() {}

    static void reconcile(WebApp app, FencedWriter writer) {
        DeploymentStatus status = writer.apply(app, deployment(app)).getStatus();
        writer.apply(app, service(app));
        writer.updateStatus(app, status == null || status.getReadyReplicas() == null ? 0 : status.getReadyReplicas());
    }

    private static Deployment deployment(WebApp app) {
        WebApp.Spec spec = app.getSpec();
        return new DeploymentBuilder().withMetadata(metadata(app)).withNewSpec()
                .withReplicas(spec.replicas())
                .withNewSelector().withMatchLabels(labels(app)).endSelector()
                .withNewTemplate().withNewMetadata().withLabels(labels(app)).endMetadata()
                .withNewSpec().addNewContainer().withName("web").withImage(spec.image()).withCommand(spec.command()).endContainer()
                .endSpec().endTemplate().endSpec().build();
    }

    private static Service service(WebApp app) {
        return new ServiceBuilder().withMetadata(metadata(app)).withNewSpec()
                .withSelector(labels(app))
                .addNewPort().withPort(80).withNewTargetPort(app.getSpec().port()).endPort()
                .endSpec().build();
    }

    private static ObjectMeta metadata(WebApp app) {
        return new ObjectMetaBuilder().withName(app.getMetadata().getName()).withNamespace(app.getMetadata().getNamespace())
                .withLabels(labels(app)).build();
    }

    private static Map<String, String> labels(WebApp app) {
        return Map.of(LABEL, app.getMetadata().getName());
    }
}
