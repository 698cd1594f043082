package dev.highlander.controlplane.controllers.deployment;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;

/** Deployments and replica sets as the API server would give them. */
final class Samples {
    private Samples() {}

    /** A Deployment with maxSurge and maxUnavailable, each a number or a percentage. */
    static Deployment deployment(int replicas, String image, Object surge, Object unavailable) {
        return new DeploymentBuilder().withNewMetadata().withNamespace("ns").withName("d").withUid("d")
                .withGeneration(1L)
                .withResourceVersion("1").endMetadata()
                .withNewSpec().withReplicas(replicas).withProgressDeadlineSeconds(600).withRevisionHistoryLimit(2)
                .withNewSelector().addToMatchLabels("app", "x").endSelector()
                .withNewStrategy().withType("RollingUpdate").withNewRollingUpdate()
                .withMaxSurge(new IntOrString(surge)).withMaxUnavailable(new IntOrString(unavailable))
                .endRollingUpdate().endStrategy()
                .withTemplate(template(image)).endSpec().build();
    }

    static PodTemplateSpec template(String image) {
        return new PodTemplateSpecBuilder().withNewMetadata().addToLabels("app", "x").endMetadata().withNewSpec()
                .addNewContainer().withName("main").withImage(image).endContainer().endSpec().build();
    }

    /**
     * A ReplicaSet that has reached its size.
     *
     * @param before the Deployment's maximum replicas when the set was last scaled
     */
    static ReplicaSet set(String name, String image, int size, int available, int before) {
        return new ReplicaSetBuilder().withNewMetadata().withNamespace("ns").withName(name).withUid(name)
                .withGeneration(1L).withCreationTimestamp("2026-01-01T00:00:00Z")
                .addToAnnotations(Revisions.MOST, Integer.toString(before)).endMetadata()
                .withNewSpec().withReplicas(size).withTemplate(template(image)).endSpec()
                .withNewStatus().withReplicas(size).withAvailableReplicas(available).withReadyReplicas(available)
                .withObservedGeneration(1L).endStatus().build();
    }
}
