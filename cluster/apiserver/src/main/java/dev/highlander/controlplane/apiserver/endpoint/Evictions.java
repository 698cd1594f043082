package dev.highlander.controlplane.apiserver.endpoint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.kinds.Subresource;
import dev.highlander.controlplane.apiserver.objects.ObjectCodec;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.Result;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.request.DeleteOptions;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.request.WriteOptions;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The Eviction API: marks and deletes a pod unless its PodDisruptionBudget forbids that.
 * <ol>
 * <li>A pod that has finished, is terminating or is still pending bypasses the budget.
 * <li>So does a pod that is not ready, if {@code unhealthyPodEvictionPolicy} allows it.
 * <li>Any other pod consumes one disruption, by a compare-and-swap on the budget's status.
 * </ol>
 *
 * <p>If a pending or unready pod bypasses the budget, its deletion has a resourceVersion precondition. A pod that
 * changed in between is checked again.
 */
final class Evictions {
    private static final int TRIES = 20;

    private final ObjectVerbs verbs;
    private final DisruptionBudgets budgets;
    private final InstantSource clock;

    Evictions(ObjectVerbs verbs, InstantSource clock) {
        this.verbs = verbs;
        this.budgets = new DisruptionBudgets(verbs, clock);
        this.clock = clock;
    }

    /**
     * Evicts the pod that a request names.
     *
     * @param eviction the {@code Eviction} that was sent, or null
     * @throws StatusException 429 if the budget allows no disruption now, 500 if the pod has more than one budget, or as a deletion
     */
    void evict(RequestInfo.Resource request, Registry.Snapshot registry, User user, @Nullable JsonNode eviction) {
        if (eviction == null) {
            throw ApiStatus.badRequest("unexpected end of JSON input");
        }
        String meant = eviction.path("metadata").path("name").asText(request.name());
        if (!meant.equals(request.name())) {
            throw ApiStatus.badRequest("name in URL does not match name in Eviction object");
        }
        DeleteOptions options = DeleteOptions.read(request.query(), eviction.path("deleteOptions"));
        verbs.admit(WriteRequests.connection(request, registry, user), true, asked(request, eviction));
        Kind pods = request.kind();
        for (int attempt = 1;; attempt++) {
            ObjectNode pod = ObjectCodec.decode(verbs.get(pods, request.namespace(), request.name()), pods);
            boolean asSeen = !isOver(pod) && (isPending(pod)
                    || !budgets.take(pod, registry, user, options.dryRun()));
            try {
                delete(request, registry, user, pod, options, asSeen);
                return;
            } catch (StatusException e) {
                boolean changed = e.status().code() == 409 && asSeen && options.resourceVersion().isEmpty();
                if (!changed || attempt == TRIES) {
                    throw e;
                }
            }
        }
    }

    /** Returns the Eviction with its kind, name and namespace filled in. */
    private static ObjectNode asked(RequestInfo.Resource request, JsonNode eviction) {
        ObjectNode asked = Json.object().put("kind", "Eviction").put("apiVersion", "policy/v1");
        eviction.properties().forEach(field -> asked.set(field.getKey(), field.getValue()));
        Metadata.of(asked).node().put("name", request.name()).put("namespace", request.namespace());
        return asked;
    }

    private void delete(RequestInfo.Resource request, Registry.Snapshot registry, User user, ObjectNode pod,
            DeleteOptions options, boolean asSeen) {
        String seen = Metadata.of(pod).resourceVersion();
        String wanted = options.resourceVersion().isEmpty() && asSeen ? seen : options.resourceVersion();
        String revision = wanted;
        if (!options.dryRun() && (wanted.isEmpty() || wanted.equals(seen))) {
            WriteRequest write = new WriteRequest(registry, request.kind(), request.namespace(), request.name(),
                    Subresource.STATUS, user, WriteOptions.by("kube-apiserver"), new ArrayList<>());
            Result marked = verbs.modify(write, now -> mark(now, wanted, options.uid()));
            if (!wanted.isEmpty() && marked instanceof Result.Stored stored) {
                revision = stored.entry().modified().toString();
            }
        }
        verbs.delete(WriteRequests.deletion(request, registry, user), new DeleteOptions(options.graceSeconds(),
                options.propagation(), options.uid(), revision, options.dryRun()));
    }

    /** Adds the {@code DisruptionTarget} condition. Skips a pod with the wrong UID, whose deletion then fails. */
    private ObjectNode mark(ObjectNode pod, String revision, String uid) {
        Metadata metadata = Metadata.of(pod);
        if (!revision.isEmpty() && !revision.equals(metadata.resourceVersion())) {
            throw ApiStatus.conflict("", "pods", metadata.name(), ObjectVerbs.MODIFIED);
        }
        if (uid.isEmpty() || uid.equals(metadata.uid())) {
            ArrayNode conditions = pod.withObject("/status").withArray("/conditions");
            for (int i = conditions.size() - 1; i >= 0; i--) {
                if (conditions.path(i).path("type").asText().equals("DisruptionTarget")) {
                    conditions.remove(i);
                }
            }
            conditions.addObject().put("type", "DisruptionTarget").put("status", "True").putNull("lastProbeTime")
                    .put("lastTransitionTime", clock.instant().truncatedTo(ChronoUnit.SECONDS).toString())
                    .put("reason", "EvictionByEvictionAPI").put("message", "Eviction API: evicting");
        }
        return pod;
    }

    private static boolean isPending(ObjectNode pod) {
        return pod.path("status").path("phase").asText().equals("Pending");
    }

    private static boolean isOver(ObjectNode pod) {
        return switch (pod.path("status").path("phase").asText()) {
            case "Succeeded", "Failed" -> true;
            default -> Metadata.of(pod).isDeleting();
        };
    }
}
