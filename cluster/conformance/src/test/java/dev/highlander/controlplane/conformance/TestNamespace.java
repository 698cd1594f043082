package dev.highlander.controlplane.conformance;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** One test's namespace, with utilities for workload tests. */
record TestNamespace(KubernetesClient client, String name) {
    private static final AtomicInteger NUMBER = new AtomicInteger();
    /** Creates a namespace. */
    static TestNamespace in(SimulatedCluster cluster, String prefix) {
        return new TestNamespace(cluster.client(), cluster.namespace(prefix + "-" + NUMBER.incrementAndGet()));
    }

    /** Creates an object in this namespace. */
    <T extends HasMetadata> T create(T object) {
        return client.resource(object).inNamespace(name).create();
    }

    /** Reads the object's current state. */
    <T extends HasMetadata> T now(T object) {
        return client.resource(object).inNamespace(name).require();
    }

    /** A pod template with the label {@code app}, one container and a grace period of one second. */
    static PodTemplateSpec template(String app, String image) {
        return new PodTemplateSpecBuilder().withNewMetadata().addToLabels("app", app).endMetadata().withNewSpec()
                .withTerminationGracePeriodSeconds(1L).addNewContainer().withName("main").withImage(image)
                .endContainer().endSpec().build();
    }

    /** The app's pods that are not terminating. */
    List<Pod> pods(String app) {
        return client.pods().inNamespace(name).withLabel("app", app).list().getItems().stream()
                .filter(pod -> pod.getMetadata().getDeletionTimestamp() == null).toList();
    }

    /** The names in the object's owner references. */
    static List<String> owners(HasMetadata object) {
        return object.getMetadata().getOwnerReferences().stream().map(owner -> owner.getName()).toList();
    }

    /** Whether a pod is running and ready. */
    static boolean serves(Pod pod) {
        return "Running".equals(pod.getStatus().getPhase())
                && !requireNonNullElse(pod.getStatus().getPodIP(), "").isEmpty()
                && pod.getStatus().getConditions().stream()
                        .anyMatch(one -> one.getType().equals("Ready") && one.getStatus().equals("True"));
    }
}
