package dev.highlander.workloads.controller;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Schedules pods to one node, where they are ready at once. It honours required anti-affinity in both directions, counts terminating pods, and never tries
 * a pod twice, where the real one may take five minutes.
 */
record FakeScheduler(KubernetesClient client) {
    /** Decides about one new pod, or else removes one that terminates. */
    void step() {
        List<Pod> pods = client.pods().inNamespace("default").list().getItems();
        try {
            pods.stream().filter(pod -> !isBound(pod) && pod.getStatus().getConditions().isEmpty()).findFirst()
                    .ifPresentOrElse(pod -> schedule(pod, pods), () -> pods.stream().filter(Pod::isMarkedForDeletion)
                            .findFirst().ifPresent(pod -> client.resource(pod).withGracePeriod(0).delete()));
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404 && e.getCode() != 409) {
                throw e;
            }
        }
    }

    static boolean isBound(Pod pod) {
        return pod.getSpec().getNodeName() != null;
    }

    private void schedule(Pod pod, List<Pod> all) {
        if (all.stream().anyMatch(other -> isBound(other) && (excludes(pod, other) || excludes(other, pod)))) {
            report(pod, "{'conditions': [{'type': 'PodScheduled', 'status': 'False', 'reason': 'Unschedulable'}]}");
            return;
        }
        String name = pod.getMetadata().getName();
        client.raw("/api/v1/namespaces/default/pods/" + name + "/binding", "POST", Map.of("apiVersion", "v1", "kind",
                "Binding", "metadata", Map.of("name", name), "target", Map.of("kind", "Node", "name", "node")));
        report(pod, "{'phase': 'Running', 'conditions': [{'type': 'Ready', 'status': 'True'}]}");
    }

    private void report(Pod pod, String status) {
        client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                ("{'status': " + status + "}").replace('\'', '"'));
    }

    private static boolean excludes(Pod pod, Pod other) {
        return Stream.ofNullable(pod.getSpec().getAffinity())
                .flatMap(all -> Stream.ofNullable(all.getPodAntiAffinity()))
                .flatMap(rules -> rules.getRequiredDuringSchedulingIgnoredDuringExecution().stream())
                .anyMatch(rule -> matches(rule.getLabelSelector(), other.getMetadata().getLabels()));
    }

    static boolean matches(LabelSelector selector, Map<String, String> labels) {
        return labels.entrySet().containsAll(selector.getMatchLabels().entrySet())
                && selector.getMatchExpressions().stream().allMatch(rule -> switch (rule.getOperator()) {
                    case "Exists" -> labels.containsKey(rule.getKey());
                    case "DoesNotExist" -> !labels.containsKey(rule.getKey());
                    case "NotIn" -> !rule.getValues().contains(labels.get(rule.getKey()));
                    default -> rule.getValues().contains(labels.get(rule.getKey()));
                });
    }
}
