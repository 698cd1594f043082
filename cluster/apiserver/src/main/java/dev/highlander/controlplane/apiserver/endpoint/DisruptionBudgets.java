package dev.highlander.controlplane.apiserver.endpoint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.kinds.Subresource;
import dev.highlander.controlplane.apiserver.objects.ObjectCodec;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.request.ListOptions;
import dev.highlander.controlplane.apiserver.request.WriteOptions;
import dev.highlander.controlplane.apiserver.selector.LabelSelector;
import dev.highlander.controlplane.apiserver.selector.SelectorText;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.ApiStatus.Cause;
import dev.highlander.controlplane.apiserver.status.ApiStatus.Details;
import dev.highlander.controlplane.store.Entry;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks an eviction against the pod's PodDisruptionBudget, and decrements its {@code disruptionsAllowed}. */
final class DisruptionBudgets {
    private static final GroupVersion POLICY = new GroupVersion("policy", "v1");
    private static final String VIOLATED = "Cannot evict pod as it would violate the pod's disruption budget.";
    private static final String ALLOWED = "DisruptionAllowed";
    /**
     * Kubernetes' limit on {@code disruptedPods}. Exceeding it means that the disruption controller is not keeping up.
     */
    private static final int MAX_DISRUPTED_PODS = 2000;
    private static final int PROCESSING_SECONDS = 10;

    private final ObjectVerbs verbs;
    private final InstantSource clock;

    DisruptionBudgets(ObjectVerbs verbs, InstantSource clock) {
        this.verbs = verbs;
        this.clock = clock;
    }

    /**
     * Consumes one disruption from the pod's budget, if it has one.
     *
     * @param dryRun whether to check without updating the budget
     * @return false if the eviction is allowed only because the pod is unhealthy, which consumes nothing
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 429 if the budget allows no disruption, 500
     *     if the pod has more than one budget
     */
    boolean take(ObjectNode pod, Registry.Snapshot registry, User user, boolean dryRun) {
        Kind budgets = registry.findByKind(POLICY, "PodDisruptionBudget");
        if (budgets == null) {
            return true;
        }
        String namespace = Metadata.of(pod).namespace();
        List<ObjectNode> concerned = new ArrayList<>();
        for (Entry entry : verbs.list(budgets, namespace, ListOptions.EVERYTHING).items()) {
            ObjectNode budget = ObjectCodec.decode(entry, budgets);
            if (selects(budget, pod)) {
                concerned.add(budget);
            }
        }
        if (concerned.isEmpty()) {
            return true;
        }
        if (concerned.size() > 1) {
            throw ApiStatus
                    .internal("This pod has more than one PodDisruptionBudget, which the eviction subresource does not "
                            + "support.");
        }
        ObjectNode budget = concerned.getFirst();
        if (!isReady(pod) && allowsUnhealthyEviction(budget)) {
            return false;
        }
        String name = Metadata.of(budget).name();
        WriteOptions own = WriteOptions.by("kube-apiserver");
        WriteOptions options = new WriteOptions(dryRun, own.fieldManager(), own.validation(), false, false);
        verbs.modify(new WriteRequest(registry, budgets, namespace, name, Subresource.STATUS, user, options,
                new ArrayList<>()), now -> taken(now, Metadata.of(pod).name()));
        return true;
    }

    /** Whether the budget's {@code unhealthyPodEvictionPolicy} currently allows evicting unhealthy pods. */
    private static boolean allowsUnhealthyEviction(ObjectNode budget) {
        if (budget.path("spec").path("unhealthyPodEvictionPolicy").asText().equals("AlwaysAllow")) {
            return true;
        }
        int needed = budget.path("status").path("desiredHealthy").asInt(0);
        return needed > 0 && budget.path("status").path("currentHealthy").asInt(0) >= needed;
    }

    private ObjectNode taken(ObjectNode budget, String pod) {
        String name = Metadata.of(budget).name();
        JsonNode status = budget.path("status");
        if (status.path("observedGeneration").asLong(0) < Metadata.of(budget).generation()) {
            throw refusal("The disruption budget " + name + " is still being processed by the server.",
                    PROCESSING_SECONDS);
        }
        if (status.path("disruptedPods").size() > MAX_DISRUPTED_PODS) {
            throw ApiStatus.forbidden("policy", "poddisruptionbudgets", name,
                    "DisruptedPods map too big - too many evictions not confirmed by PDB controller");
        }
        int allowed = status.path("disruptionsAllowed").asInt(0);
        if (allowed <= 0) {
            throw refusal("The disruption budget " + name + " needs " + status.path("desiredHealthy").asInt(0)
                    + " healthy pods and has " + status.path("currentHealthy").asInt(0) + " currently", 0);
        }
        String now = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        budget.withObject("/status").put("disruptionsAllowed", allowed - 1).withObject("/disruptedPods").put(pod, now);
        if (allowed == 1) {
            for (JsonNode condition : status.path("conditions")) {
                if (condition instanceof ObjectNode answer && answer.path("type").asText().equals(ALLOWED)) {
                    answer.put("status", "False").put("reason", "InsufficientPods").put("lastTransitionTime", now);
                }
            }
        }
        return budget;
    }

    /** Builds the 429. Clients retry automatically on Retry-After, so pass a delay only if waiting helps. */
    private static RuntimeException refusal(String why, int retryAfterSeconds) {
        return new ApiStatus(429, "TooManyRequests", VIOLATED, new Details(null, null, null, null,
                List.of(new Cause("DisruptionBudget", why, null)), retryAfterSeconds)).exception();
    }

    private static boolean isReady(ObjectNode pod) {
        for (JsonNode condition : pod.path("status").path("conditions")) {
            if (condition.path("type").asText().equals("Ready")) {
                return condition.path("status").asText().equals("True");
            }
        }
        return false;
    }

    private static boolean selects(ObjectNode budget, ObjectNode pod) {
        JsonNode selector = budget.path("spec").path("selector");
        if (selector.isMissingNode()) {
            return false;
        }
        Map<String, String> labels = new HashMap<>();
        pod.path("metadata").path("labels").properties()
                .forEach(label -> labels.put(label.getKey(), label.getValue().asText()));
        return LabelSelector.parse(SelectorText.of(selector)).matches(labels);
    }
}
