package dev.highlander.controlplane.apiserver.admission.podsecurity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest.Operation;
import dev.highlander.controlplane.apiserver.admission.AdmissionStep;
import dev.highlander.controlplane.apiserver.admission.podsecurity.PodChecks.Violation;
import dev.highlander.controlplane.apiserver.admission.review.AuditNotes;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.kinds.rules.PodParts;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Kubernetes' {@code PodSecurity} admission plugin, with its default configuration: no exemptions, and no standard without a label. */
public final class PodSecurity implements AdmissionStep {
    /** The JSON pointer to the pod template of each workload resource. */
    private static final Map<String, String> TEMPLATES = Map.of("podtemplates", "/template",
            "replicationcontrollers", "/spec/template", "replicasets.apps", "/spec/template",
            "deployments.apps", "/spec/template", "statefulsets.apps", "/spec/template",
            "daemonsets.apps", "/spec/template", "jobs.batch", "/spec/template",
            "cronjobs.batch", "/spec/jobTemplate/spec/template");

    /** How many existing pods are checked when a namespace's standard changes. */
    private static final int MAX_PODS = 3000;

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode object = request.object();
        if (object == null || request.operation() == Operation.CONNECT) {
            return;
        }
        String collection = request.kind().storage().collection();
        String template = TEMPLATES.get(collection);
        if (request.isAbout("", "namespaces")) {
            namespace(request, object, cluster);
        } else if (template != null && request.subresource().isEmpty()) {
            report(request, policy(request, cluster), object.at(template), true);
        } else if (collection.equals("pods")
                && (request.subresource().isEmpty() || request.subresource().equals(PodParts.EPHEMERAL))) {
            pod(request, object, cluster);
        }
    }

    private static NamespacePolicy policy(AdmissionRequest request, ClusterReader cluster) {
        return NamespacePolicy.of(cluster.get("namespaces", "", request.namespace()));
    }

    private static void pod(AdmissionRequest request, ObjectNode pod, ClusterReader cluster) {
        // A pod that predates the label must still be able to change its metadata, and to lose its finalizers.
        if (request.old() != null && images(pod).equals(images(request.old()))) {
            return;
        }
        NamespacePolicy policy = policy(request, cluster);
        List<Violation> violations = PodChecks.check(policy.enforce(), pod);
        report(request, policy, pod, violations.isEmpty());
        if (!violations.isEmpty()) {
            throw ApiStatus.forbidden("", "pods", request.name(), "violates " + describe(policy.enforce(), violations));
        }
    }

    private static List<String> images(JsonNode pod) {
        return PodChecks.containers(pod).stream().map(container -> container.path("image").asText()).toList();
    }

    private static void report(AdmissionRequest request, NamespacePolicy policy, JsonNode pod, boolean warn) {
        List<Violation> audited = PodChecks.check(policy.audit(), pod);
        if (!audited.isEmpty()) {
            AuditNotes.add(request, "pod-security.kubernetes.io/audit-violations",
                    "would violate " + describe(policy.audit(), audited));
        }
        List<Violation> warned = warn ? PodChecks.check(policy.warn(), pod) : List.of();
        if (!warned.isEmpty()) {
            request.warnings().add("would violate " + describe(policy.warn(), warned));
        }
    }

    private static String describe(Standard standard, List<Violation> violations) {
        return "PodSecurity " + standard + ": " + violations.stream()
                .map(violation -> violation.reason() + " (" + violation.detail() + ")")
                .collect(Collectors.joining(", "));
    }

    private static void namespace(AdmissionRequest request, ObjectNode namespace, ClusterReader cluster) {
        NamespacePolicy now = NamespacePolicy.of(namespace);
        NamespacePolicy before = NamespacePolicy.of(request.old());
        if (!now.problems().isEmpty() && !now.problems().equals(before.problems())) {
            throw ApiStatus.invalid("", "Namespace", request.name(), now.problems());
        }
        Standard standard = now.enforce();
        boolean relaxed = standard.minor() == before.enforce().minor()
                && standard.level().compareTo(before.enforce().level()) <= 0;
        if (request.old() != null && !relaxed && standard.level() != Standard.Level.PRIVILEGED) {
            warnOfExistingPods(request, standard, cluster.list("pods", request.name()));
        }
    }

    private static void warnOfExistingPods(AdmissionRequest request, Standard standard, List<ObjectNode> pods) {
        Map<String, List<String>> podsByReasons = new LinkedHashMap<>();
        for (ObjectNode pod : pods.subList(0, Math.min(pods.size(), MAX_PODS))) {
            String reasons = PodChecks.check(standard, pod).stream().map(Violation::reason)
                    .collect(Collectors.joining(", "));
            if (!reasons.isEmpty()) {
                podsByReasons.computeIfAbsent(reasons, _ -> new ArrayList<>()).add(pod.at("/metadata/name").asText());
            }
        }
        if (pods.size() > MAX_PODS) {
            request.warnings().add("new PodSecurity enforce level only checked against the first " + MAX_PODS + " of "
                    + pods.size() + " existing pods");
        }
        if (!podsByReasons.isEmpty()) {
            request.warnings().add("existing pods in namespace \"" + request.name()
                    + "\" violate the new PodSecurity enforce level " + standard);
        }
        podsByReasons.forEach((reasons, names) -> request.warnings().add(names.getFirst() + switch (names.size()) {
            case 1 -> "";
            case 2 -> " (and 1 other pod)";
            default -> " (and " + (names.size() - 1) + " other pods)";
        } + ": " + reasons));
    }
}
