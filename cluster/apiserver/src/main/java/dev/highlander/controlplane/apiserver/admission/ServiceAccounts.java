package dev.highlander.controlplane.apiserver.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest.Operation;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.kinds.rules.PodAdmission;
import dev.highlander.controlplane.apiserver.kinds.rules.PodParts;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Kubernetes' {@code ServiceAccount} admission plugin: assigns each pod a service account, and mounts its token unless
 * that is disabled.
 * * <p>A pod that is created right after its namespace waits a moment for the {@code default} account. On a server where
 * the service account controller has never run, as in many tests, that account need not exist.
*/
public final class ServiceAccounts implements AdmissionStep {
    private static final String LETTERS = "bcdfghjklmnpqrstvwxz2456789";
    private static final int SUFFIX_LENGTH = 5;
    private static final String ENFORCE_SECRETS = "kubernetes.io/enforce-mountable-secrets";
    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "True", "TRUE");

    private static final String DEFAULT = "default";
    private static final int DEFAULT_LOOKUPS = 250;
    private static final Duration LOOKUP_INTERVAL = Duration.ofMillis(20);

    private final RandomGenerator random;
    /** Stays set, so that deleting an account cannot turn the check off. */
    private volatile boolean controllerHasRun;

    /** Uses {@code random} for the suffix of the token volume's name. */
    public ServiceAccounts(RandomGenerator random) {
        this.random = random;
    }

    @Override
    public void mutate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode pod = request.object();
        if (request.operation() != Operation.CREATE || !request.isAbout("", "pods") || pod == null
                || pod.path("metadata").path("annotations").has(NodePodRules.MIRROR)) {
            return;
        }
        String name = PodAdmission.serviceAccountName(pod);
        ObjectNode account = cluster.get("serviceaccounts", request.namespace(), name);
        if (!controllerHasRun && cluster.get("serviceaccounts", "kube-system", DEFAULT) != null) {
            controllerHasRun = true;
        }
        if (account == null && name.equals(DEFAULT) && controllerHasRun) {
            account = awaitDefaultAccount(cluster, request.namespace());
        }
        if (account == null && (controllerHasRun || !name.equals(DEFAULT))) {
            throw ApiStatus.forbidden("", "pods", request.name(), "error looking up service account "
                    + request.namespace() + "/" + name + ": serviceaccount \"" + name + "\" not found");
        }
        PodAdmission.serviceAccount(pod, account, suffix());
    }

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode pod = request.object();
        boolean created = request.operation() == Operation.CREATE && request.isAbout("", "pods");
        if (pod == null || !(created || request.subresource().equals(PodParts.EPHEMERAL))) {
            return;
        }
        if (pod.path("metadata").path("annotations").has(NodePodRules.MIRROR)) {
            Set<String> referenced = NodePodRules.referencedResources(pod);
            if (referenced.contains("serviceaccounts") || referenced.contains("secrets")) {
                throw ApiStatus.forbidden("", "pods", request.name(),
                        "a mirror pod may not reference service accounts or secrets");
            }
            return;
        }
        ObjectNode account = cluster.get("serviceaccounts", request.namespace(), PodAdmission.serviceAccountName(pod));
        if (account != null
                && TRUE.contains(account.path("metadata").path("annotations").path(ENFORCE_SECRETS).asText())) {
            JsonNode spec = pod.path("spec");
            for (JsonNode container : created ? containers(spec) : spec.path("ephemeralContainers")) {
                requireListed(request, container.path("env"), "/valueFrom/secretKeyRef/name", account, "secrets");
                requireListed(request, container.path("envFrom"), "/secretRef/name", account, "secrets");
            }
            if (created) {
                requireListed(request, spec.path("volumes"), "/secret/secretName", account, "secrets");
                requireListed(request, spec.path("imagePullSecrets"), "/name", account, "imagePullSecrets");
            }
        }
    }

    /** Returns null if the controller does not create the account in time. */
    private static @Nullable ObjectNode awaitDefaultAccount(ClusterReader cluster, String namespace) {
        ObjectNode account = null;
        try {
            for (int i = 0; account == null && i < DEFAULT_LOOKUPS; i++) {
                Thread.sleep(LOOKUP_INTERVAL);
                account = cluster.get("serviceaccounts", namespace, DEFAULT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return account;
    }

    private static List<JsonNode> containers(JsonNode spec) {
        return Stream.concat(spec.path("initContainers").valueStream(), spec.path("containers").valueStream()).toList();
    }

    /** Requires the Secret that each item names at a JSON pointer to be in one of the account's lists. */
    private static void requireListed(AdmissionRequest request, JsonNode items, String pointer, JsonNode account,
            String list) {
        for (JsonNode item : items) {
            String secret = item.at(pointer).asText();
            if (!secret.isEmpty() && !account.path(list).findValuesAsText("name").contains(secret)) {
                throw ApiStatus.forbidden("", "pods", request.name(), "secret \"" + secret + "\" is not in the " + list
                        + " of service account " + account.at("/metadata/name") + ", which has " + ENFORCE_SECRETS);
            }
        }
    }

    private String suffix() {
        StringBuilder suffix = new StringBuilder(SUFFIX_LENGTH);
        for (int i = 0; i < SUFFIX_LENGTH; i++) {
            suffix.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return suffix.toString();
    }
}
