package dev.highlander.app.doctor;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.type.TypeReference;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.ownership.kubernetes.KubernetesLeaseStore;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.StorageType;
import dev.highlander.workloads.base.api.KubernetesFence;
import io.fabric8.kubernetes.api.model.authorization.v1.SelfSubjectAccessReviewBuilder;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks by access reviews that the account has a controller's permissions. The Helm chart grants the rights from the
 * same file.
 */
public record PermissionCheck(KubernetesClient client, HighlanderConfig config) implements Check {
    /**
     * An entry of {@code rights/controller.yaml}.
     *
     * @param doctor {@code fail} or {@code warn}; null if it is not checked
     */
    record Right(@JsonProperty("for") String purpose, @Nullable String doctor, @Nullable String when,
            PolicyRule rule) {}

    @Override
    public List<Finding> run() {
        List<Finding> findings = new ArrayList<>();
        rightsByRole().forEach((role, rights) -> {
            for (Right right : rights) {
                if (right.doctor != null && isEnabled(right.when)) {
                    namespacesOf(role).forEach(namespace -> missing(right, namespace).ifPresent(findings::add));
                }
            }
        });
        return Finding.orOk(findings, "the account may do everything that a controller does");
    }

    private Map<String, List<Right>> rightsByRole() {
        try (InputStream file = Objects
                .requireNonNull(PermissionCheck.class.getResourceAsStream("rights/controller.yaml"))) {
            return client.getKubernetesSerialization().unmarshal(file,
                    new TypeReference<Map<String, List<Right>>>() {});
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the list of the controller's rights", e);
        }
    }

    private boolean isEnabled(@Nullable String setting) {
        return switch (setting) {
            case null -> true;
            case "moveVolumes" -> config.guard().moveVolumes();
            case "leaseStore" -> config.storageType() == StorageType.LEASE;
            default -> throw new IllegalStateException("only the chart knows the setting " + setting);
        };
    }

    /** An empty name stands for all namespaces. */
    private List<String> namespacesOf(String role) {
        return switch (role) {
            case "read", "nodeStatus" -> List.of("");
            case "tenant" -> List.of(config.namespace());
            case "heartbeats" -> List.of("kube-node-lease");
            case "write" -> config.allNamespaces()
                    ? List.of("")
                    : Stream.concat(Stream.of(config.namespace()),
                            config.workloads().stream().map(workload -> workload.key().namespace())).distinct()
                            .toList();
            default -> throw new IllegalStateException("only the chart knows the namespace of the role " + role);
        };
    }

    private String objectName(PolicyRule rule) {
        String name = rule.getResourceNames().isEmpty() ? "" : rule.getResourceNames().getFirst();
        return switch (name) {
            case "FENCE" -> KubernetesFence.name(config.tenant());
            case "INTERVENTIONS" -> "highlander-interventions-" + KubernetesFence.suffix(config.tenant());
            case "LEADER" -> KubernetesLeaseStore.objectName(OwnershipStores.leaderLease(config.tenant()));
            default -> name;
        };
    }

    private Optional<Finding> missing(Right right, String namespace) {
        String group = right.rule.getApiGroups().getFirst();
        String name = objectName(right.rule);
        Set<String> resources = new LinkedHashSet<>();
        Set<String> verbs = new LinkedHashSet<>();
        for (String resource : right.rule.getResources()) {
            for (String verb : right.rule.getVerbs()) {
                if (!allowed(client, group, resource, verb, namespace, name)) {
                    resources.add(resource);
                    verbs.add(verb);
                }
            }
        }
        if (verbs.isEmpty()) {
            return Optional.empty();
        }
        String message = "cannot " + String.join(", ", verbs) + " " + String.join(", ", resources)
                + (name.isEmpty() ? "" : " " + name)
                + (namespace.isEmpty() ? " cluster-wide" : " in namespace " + namespace);
        String remedy = "bind the account to a %s with {apiGroups: [\"%s\"], resources: %s, %sverbs: %s}".formatted(
                namespace.isEmpty() ? "ClusterRole" : "Role", group, resources,
                name.isEmpty() ? "" : "resourceNames: [" + name + "], ", verbs);
        if (resources.contains("nodes/status")) {
            remedy = "install with the Helm chart and guard.admissionPolicy on Kubernetes 1.30 or later;"
                    + " this right is too wide without the chart's admission policy";
        }
        return Optional.of("fail".equals(right.doctor)
                ? Finding.fail(message, remedy)
                : Finding.warn(message + ", which is needed for " + right.purpose, remedy));
    }

    /** Asks the API server; an empty namespace or name means all. */
    static boolean allowed(KubernetesClient client, String group, String resource, String verb, String namespace,
            String name) {
        String[] parts = resource.split("/", -1);
        return Boolean.TRUE.equals(client.authorization().v1().selfSubjectAccessReview()
                .create(new SelfSubjectAccessReviewBuilder().withNewSpec().withNewResourceAttributes().withGroup(group)
                        .withResource(parts[0]).withSubresource(parts.length > 1 ? parts[1] : null).withVerb(verb)
                        .withNamespace(namespace).withName(name).endResourceAttributes().endSpec().build())
                .getStatus().getAllowed());
    }
}
