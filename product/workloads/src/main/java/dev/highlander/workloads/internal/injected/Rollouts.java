package dev.highlander.workloads.internal.injected;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.StandbyScaler;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.internal.rollout.BlockedRollout;
import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.guard.ClientApi;
import dev.highlander.workloads.guard.internal.InjectedMarks;
import dev.highlander.workloads.internal.LeaderContext;
import dev.highlander.workloads.internal.apply.ApiErrors;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes the rollouts in which an injected object gains or loses its guard, as by {@code kubectl rollout undo}. Safety does not depend on it: the
 * scheduler keeps guarded and unguarded pods apart.
 *
 * <ol>
 * <li>An unguarded object loses its standbys: its standby object is scaled to 0, and replicas that an agent of version 0.3.0 has added, each of which
 * would run the program, are taken back. Its Services no longer select the holder.
 * <li>The old pod of a {@link BlockedRollout} is stopped.
 * <li>When the guarded pods are gone, the unguarded one that they have kept from being scheduled is replaced. The scheduler would take up to five minutes
 * to try it again.
 * </ol>
 *
 * <p>One for each term; thread-safe for different workloads.
 */
final class Rollouts {
    private static final Logger log = LoggerFactory.getLogger(Rollouts.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofSeconds(3);
    private static final int SCALE_TRIES = 10;

    private final LeaderContext leader;
    private final KubernetesApi api;
    private final Map<WorkloadKey, Long> checkedAt = new ConcurrentHashMap<>();
    /** The objects that were last seen with a guarded template or guarded pods. */
    private final Set<WorkloadKey> followed = ConcurrentHashMap.newKeySet();
    private final Set<WorkloadKey> failing = ConcurrentHashMap.newKeySet();

    Rollouts(LeaderContext leader) {
        this.leader = leader;
        this.api = new ClientApi(leader.controller().client, TIMEOUT);
    }

    /** Does what is due. Returns when to call it again; empty if only after a change. */
    Optional<Duration> advance(WorkloadKey key, Optional<InjectedWorkload> workload) {
        if (key.kind() == WorkloadKind.CRON_JOB) {
            return Optional.empty();
        }
        try {
            Optional<Duration> again = workload.isPresent() ? follow(workload.get()) : finish(key);
            failing.remove(key);
            return again;
        } catch (IOException e) {
            return failed(key, String.valueOf(e.getMessage()));
        } catch (KubernetesClientException e) {
            return failed(key, ApiErrors.message(e));
        }
    }

    private Optional<Duration> follow(InjectedWorkload workload) throws IOException {
        WorkloadKey key = workload.key();
        boolean isDeployment = key.kind() == WorkloadKind.SERVICE;
        followed.add(key);
        if (workload.isGuarded() && (!isDeployment || workload.pods().isEmpty()
                || !workload.pods().stream().allMatch(Rollouts::isUnschedulable))) {
            checkedAt.remove(key);
            return Optional.empty();
        }
        Long last = checkedAt.get(key);
        if (last == null || leader.controller().time.since(last).compareTo(POLL) >= 0) {
            checkedAt.put(key, leader.controller().time.nanos());
            if (!workload.isGuarded()) {
                Optional<JsonNode> _ = removeStandbys(key);
            }
            if (isDeployment) {
                unblock(key);
            }
        }
        return Optional.of(POLL);
    }

    /** Returns the object if it is unguarded. */
    private Optional<JsonNode> removeStandbys(WorkloadKey key) throws IOException {
        String apps = "/apis/apps/v1/namespaces/" + key.namespace() + "/";
        String path = apps + InjectedWorkload.kindOf(key).toLowerCase(Locale.ROOT) + "s/" + key.name();
        JsonNode object = leader.reader().json(path)
                .filter(found -> !found.at("/spec/template/metadata/labels").has(InjectedMarks.INJECTED)).orElse(null);
        if (object == null) {
            return Optional.empty();
        }
        boolean several = object.at("/spec/replicas").asInt() > 1;
        if (several && object.at("/metadata/managedFields").valueStream()
                .noneMatch(entry -> entry.path("manager").asText().equals(StandbyScaler.MANAGER))) {
            return Optional.of(object); // the user has asked for them
        }
        if (several) {
            scale(path, object, 1);
            log.info("scaled to one replica, because the guard was removed workload=\"{}\"", key);
        }
        String standbyPath = apps + "deployments/" + key.name() + StandbyObject.SUFFIX;
        Optional<JsonNode> standbys = leader.reader().json(standbyPath).filter(
                found -> found.at("/metadata/labels").has(StandbyObject.LABEL)
                        && found.at("/spec/replicas").asInt() > 0);
        if (standbys.isPresent()) {
            scale(standbyPath, standbys.get(), 0);
            log.info("scaled the standbys to 0, because the guard was removed workload=\"{}\"", key);
        }
        selectAllPods(key, object.at("/spec/template/metadata/labels"));
        return Optional.of(object);
    }

    /** The status of an object that rolls out changes many times a second, so the write depends on its generation only. */
    private void scale(String path, JsonNode object, int replicas) throws IOException {
        JsonNode current = object;
        for (int tries = 1;; tries++) {
            KubernetesApi.Response response = api.send("PATCH", path + "?fieldManager=" + StandbyScaler.MANAGER,
                    Json.write(Map.of("spec", Map.of("replicas", replicas), "metadata",
                            Map.of("resourceVersion", current.at("/metadata/resourceVersion").asText()))));
            current = response.status() == 409 && tries < SCALE_TRIES
                    ? leader.reader().json(path)
                            .filter(found -> found.at("/metadata/generation").equals(object.at("/metadata/generation")))
                            .orElse(null)
                    : null;
            if (current == null) {
                String _ = response.succeeded();
                return;
            }
        }
    }

    /** No unguarded pod gets the holder's label, and {@code kubectl rollout undo} restores no Service. */
    private void selectAllPods(WorkloadKey key, JsonNode podLabels) throws IOException {
        for (Service service : leader.controller().client.services().inNamespace(key.namespace()).list().getItems()) {
            Map<String, String> selector = new HashMap<>(service.getSpec().getSelector());
            if (selector.remove(PodLayout.ROLE_LABEL) != null && !selector.isEmpty() && selector.entrySet().stream()
                    .allMatch(label -> label.getValue().equals(podLabels.path(label.getKey()).textValue()))) {
                String _ = api.send("PATCH",
                        "/api/v1/namespaces/" + key.namespace() + "/services/" + service.getMetadata().getName(),
                        Json.write(Map.of("spec", Map.of("selector", Map.of(PodLayout.ROLE_LABEL, "")), "metadata",
                                Map.of("resourceVersion", service.getMetadata().getResourceVersion()))))
                        .succeeded();
            }
        }
    }

    private void unblock(WorkloadKey key) throws IOException {
        Optional<BlockedRollout> rollout = BlockedRollout.read(api, key.namespace(), key.name());
        if (rollout.isPresent() && rollout.get().unblock() == BlockedRollout.Result.UNBLOCKED) {
            log.info("stopping the old pod, which blocks the rollout workload=\"{}\" guarded={}", key,
                    rollout.get().isGuarded());
        }
    }

    private Optional<Duration> finish(WorkloadKey key) throws IOException {
        checkedAt.remove(key);
        // Also if the guarded pods were gone before the object was seen without its guard.
        if (followed.contains(key)) {
            removeStandbys(key).map(object -> object.at("/spec/selector/matchLabels").propertyStream()
                    .map(label -> label.getKey() + "=" + label.getValue().asText()).collect(Collectors.joining(",")))
                    .filter(selector -> !selector.isEmpty()).ifPresent(selector -> replaceUnschedulable(key, selector));
            followed.remove(key);
        }
        return Optional.empty();
    }

    /** The deletion is conditional, so it spares a pod that has been scheduled meanwhile. */
    private void replaceUnschedulable(WorkloadKey key, String selector) {
        for (Pod pod : leader.controller().client.pods().inNamespace(key.namespace()).withLabelSelector(selector).list()
                .getItems()) {
            String owner = key.kind() == WorkloadKind.SERVICE
                    ? key.name() + "-" + pod.getMetadata().getLabels().get("pod-template-hash")
                    : key.name();
            if (isUnschedulable(pod) && pod.getMetadata().getOwnerReferences().stream()
                    .anyMatch(reference -> reference.getName().equals(owner))) {
                leader.api().delete(pod);
            }
        }
    }

    /** The supervision of the Lease goes on, as under a Role of an earlier version, which lacks ReplicaSets. */
    private Optional<Duration> failed(WorkloadKey key, String error) {
        if (failing.add(key)) {
            log.warn("cannot finish a rollout; trying again workload=\"{}\" error=\"{}\"", key, error);
        }
        return Optional.of(POLL);
    }

    private static boolean isUnschedulable(Pod pod) {
        return pod.getSpec().getNodeName() == null && pod.getStatus() != null && pod.getStatus().getConditions()
                .stream().anyMatch(condition -> "Unschedulable".equals(condition.getReason()));
    }
}
