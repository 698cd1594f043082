package dev.highlander.controlplane.conformance;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** The namespace of one test, and what tests of workloads do in it. */
record TestNamespace(KubernetesClient client, String name) {
    private static final AtomicInteger NUMBER = new AtomicInteger();
    /** A new one. */
    static TestNamespace in(SimulatedCluster cluster, String prefix) {
        return new TestNamespace(cluster.client(), cluster.namespace(prefix + "-" + NUMBER.incrementAndGet()));
    }

    /** Creates an object here. */
    <T extends HasMetadata> T create(T object) {
        return client.resource(object).inNamespace(name).create();
    }

    /** The object as it is now. */
    <T extends HasMetadata> T now(T object) {
        return client.resource(object).inNamespace(name).require();
    }

    /** A template of pods with the label {@code app} and one container, which end within a second. */
    static PodTemplateSpec template(String app, String image) {
        return new PodTemplateSpecBuilder().withNewMetadata().addToLabels("app", app).endMetadata().withNewSpec()
                .withTerminationGracePeriodSeconds(1L).addNewContainer().withName("main").withImage(image)
                .endContainer().endSpec().build();
    }

    /** The pods of an app that were not told to go. */
    List<Pod> pods(String app) {
        return client.pods().inNamespace(name).withLabel("app", app).list().getItems().stream()
                .filter(pod -> pod.getMetadata().getDeletionTimestamp() == null).toList();
    }

    /** The names of the objects that own another. */
    static List<String> owners(HasMetadata object) {
        return object.getMetadata().getOwnerReferences().stream().map(owner -> owner.getName()).toList();
    }

    /** Whether a pod runs and may be sent requests. */
    static boolean serves(Pod pod) {
        return "Running".equals(pod.getStatus().getPhase())
                && !requireNonNullElse(pod.getStatus().getPodIP(), "").isEmpty()
                && pod.getStatus().getConditions().stream()
                        .anyMatch(one -> one.getType().equals("Ready") && one.getStatus().equals("True"));
    }
}
