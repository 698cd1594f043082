package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.manifest.StaticPod;
import dev.highlander.host.HostProgram;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The agent's writes to pods: status updates, the final deletion and events. */
final class PodReports {
    private static final Logger log = LoggerFactory.getLogger(PodReports.class);
    private static final int CONFLICT = 409;
    private static final int NOT_FOUND = 404;
    private static final int FINAL_TRIES = 5;

    private final KubernetesClient client;
    private final ApiRequests requests;
    private final Events events;

    PodReports(KubernetesClient client, Events events) {
        this.client = client;
        this.requests = new ApiRequests(client);
        this.events = events;
    }

    /** The newer of what the informer has and what our last write returned. */
    Pod newest(Pod informed, PodState work) {
        Pod written = work.written;
        if (written == null || version(informed) >= version(written)) {
            work.written = null;
            return informed;
        }
        return written;
    }

    /**
     * Writes the status if it has changed, conditional on the resourceVersion.
     *
     * @return the current pod; empty on a conflict or if it was deleted
     */
    Optional<Pod> report(Pod pod, PodStatus status, PodState work) {
        if (status.equals(pod.getStatus())) {
            return Optional.of(pod);
        }
        try {
            ObjectMeta metadata = pod.getMetadata();
            if (StaticPod.mirrored(pod).isPresent()) {
                metadata = new ObjectMetaBuilder(metadata).withUid(null).build(); // the mirror pod has its own UID
            }
            // The API server ignores the spec here, and that of a host program is most of the request.
            PodSpec spec = HostProgram.isIn(pod.getSpec()) ? null : pod.getSpec();
            String version = requests.replace(path(pod) + "/status", new Pod("v1", "Pod", metadata, spec, status));
            // The write was conditional, so the rest of the pod is unchanged, and the response need not be decoded.
            Pod written = new Pod("v1", "Pod",
                    new ObjectMetaBuilder(pod.getMetadata()).withResourceVersion(version).build(), pod.getSpec(),
                    status);
            work.written = written;
            logPhase(pod, status);
            return Optional.of(written);
        } catch (KubernetesClientException e) {
            if (e.getCode() == CONFLICT || e.getCode() == NOT_FOUND) {
                work.written = null;
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Writes the status at a shutdown, when no reconciliation follows a conflict. One is likely then, because the node
     * controller marks this node's pods as unready. Without this status, a pod is replaced only once the node is missed.
     */
    void reportFinal(Pod pod, Function<Pod, PodStatus> statusOf, PodState work) {
        Pod current = pod;
        for (int i = 0; i < FINAL_TRIES; i++) {
            if (report(current, statusOf.apply(current), work).isPresent()) {
                return;
            }
            Pod stored = client.pods().inNamespace(pod.getMetadata().getNamespace())
                    .withName(pod.getMetadata().getName()).get();
            if (stored == null) {
                return;
            }
            current = StaticPod.behind(stored);
            if (!current.getMetadata().getUid().equals(pod.getMetadata().getUid())) {
                return;
            }
        }
        log.warn("cannot write the final status of pod {}, because it keeps changing", NamespacedName.of(pod));
    }

    /** Completes a graceful deletion once all containers have stopped, with a UID precondition. */
    Outcome delete(Pod pod) {
        String options = "{\"apiVersion\":\"v1\",\"kind\":\"DeleteOptions\",\"gracePeriodSeconds\":0,\"preconditions\":{\"uid\":\""
                + pod.getMetadata().getUid() + "\"}}";
        try {
            client.raw(path(pod), "DELETE", options);
        } catch (KubernetesClientException e) {
            if (e.getCode() != CONFLICT && e.getCode() != NOT_FOUND) {
                throw e;
            }
            log.debug("pod {} is already gone: {}", NamespacedName.of(pod), e.getMessage());
        }
        return Outcome.done(); // the delete event triggers the cleanup
    }

    void tell(Pod pod, @Nullable Container container, String reason, String message) {
        if (reason.equals("Started") && HostProgram.isRun(pod.getSpec())) {
            return;
        }
        events.record(pod, fieldPath(pod, container), Events.Type.NORMAL, reason, message);
    }

    void warn(Pod pod, @Nullable Container container, String reason, String message) {
        events.record(pod, fieldPath(pod, container), Events.Type.WARNING, reason, message);
    }

    private static String path(Pod pod) {
        return "/api/v1/namespaces/" + pod.getMetadata().getNamespace() + "/pods/" + pod.getMetadata().getName();
    }

    private static @Nullable String fieldPath(Pod pod, @Nullable Container container) {
        if (container == null) {
            return null;
        }
        boolean main = pod.getSpec().getContainers().stream()
                .anyMatch(known -> known.getName().equals(container.getName()));
        return (main ? "spec.containers{" : "spec.initContainers{") + container.getName() + "}";
    }

    private static void logPhase(Pod pod, PodStatus status) {
        String before = pod.getStatus() == null ? null : pod.getStatus().getPhase();
        if (status.getPhase() != null && !status.getPhase().equals(before)) {
            log.info("pod {} uid={} phase={} reason={}", NamespacedName.of(pod), pod.getMetadata().getUid(),
                    status.getPhase(),
                    status.getReason());
        }
    }

    /** Parses the resourceVersion. If it is not numeric, the informer's version always wins. */
    private static long version(Pod pod) {
        try {
            return Long.parseLong(pod.getMetadata().getResourceVersion());
        } catch (NumberFormatException _) {
            return 0;
        }
    }
}
