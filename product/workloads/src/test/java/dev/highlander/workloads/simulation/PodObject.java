package dev.highlander.workloads.simulation;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the API server shows of a guarded pod. Its uid is its name. */
final class PodObject {
    private final GuardedPodModel model;
    private final Cluster cluster;
    private final Pod pod;
    private Report report = new Report(false, Run.NONE, Run.NONE);
    private long readyChangedAt;
    private boolean markedUnready;
    private String json = "";

    /** The kubelet's last. */
    private record Report(boolean ready, Run main, Run agent) {}

    private record Run(boolean running, long startedAt, long exitedAt, int starts) {
        static final Run NONE = new Run(false, 0, Cluster.NEVER, 0);

        static Run of(PodModel.Container container) {
            return new Run(container.running, container.startedAt, container.exitedAt, container.starts);
        }

        ContainerStatus status(String name) {
            ContainerStatus status = new ContainerStatus();
            status.setName(name);
            status.setRestartCount(Math.max(0, starts - 1));
            status.setState(running
                    ? new ContainerState(new ContainerStateRunning(Cluster.timestamp(startedAt)), null, null)
                    : new ContainerState(null, null, new ContainerStateWaiting()));
            if (exitedAt != Cluster.NEVER) {
                status.setLastState(new ContainerState(null,
                        new ContainerStateTerminated(null, 137, Cluster.timestamp(exitedAt), null, null, null, null),
                        null));
            }
            return status;
        }
    }

    PodObject(GuardedPodModel model, PodTemplateSpec template) {
        this.model = model;
        this.cluster = model.cluster;
        this.pod = new PodBuilder().withSpec(template.getSpec()).withNewMetadataLike(template.getMetadata())
                .withName(model.name).withUid(model.name).withNamespace("default")
                .withCreationTimestamp(Cluster.timestamp(cluster.now())).endMetadata().withNewStatus()
                .withPhase("Pending").endStatus().build();
    }

    Pod pod() {
        return pod;
    }

    PodSpec spec() {
        return pod.getSpec();
    }

    String json() {
        json = json.isEmpty() ? Shape.JSON.asJson(pod) : json;
        return json;
    }

    /** As much of its Deployment as an agent reads. */
    String deployment() {
        return """
                {"spec": {"template": {"metadata": {"annotations": {"%s": "%s"}}, "spec": {"initContainers": [{"name": "%s"}]}}}}"""
                .formatted(StandbyObject.REVISION, pod.getMetadata().getAnnotations().get(StandbyObject.REVISION),
                        GuardedPod.AGENT);
    }

    /** The agent's. */
    Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>(
                Map.of("POD_NAME", model.name, "POD_UID", model.name, "POD_NAMESPACE", "default", "NODE_NAME",
                        model.node().name));
        spec().getInitContainers().getLast().getEnv().forEach(each -> environment.put(each.getName(), each.getValue()));
        return environment;
    }

    boolean isLabelled() {
        return pod.getMetadata().getLabels().containsKey(PodLayout.ROLE_LABEL);
    }

    void label(boolean holder) {
        pod.getMetadata().getLabels().compute(PodLayout.ROLE_LABEL, (_, _) -> holder ? PodLayout.HOLDER : null);
        update();
    }

    /** By the kubelet. */
    void report(boolean ready) {
        Report next = new Report(ready, Run.of(model.main), Run.of(model.sidecar));
        if (markedUnready || !next.equals(report)) {
            readyChangedAt = ready == report.ready ? readyChangedAt : cluster.now();
            report = next;
            markedUnready = false;
            update();
        }
    }

    void markUnready() {
        if (!markedUnready) {
            markedUnready = true;
            update();
        }
    }

    void update() {
        spec().setNodeName(model.bound.map(node -> node.name).orElse(null));
        List<PodCondition> conditions = new ArrayList<>(List.of(condition("ContainersReady", report.ready, null),
                condition("Ready", report.ready && !markedUnready, null)));
        if (model.evicted) {
            conditions.add(condition("DisruptionTarget", true, "DeletionByTaintManager"));
            if (!pod.isMarkedForDeletion()) {
                pod.getMetadata().setDeletionTimestamp(Cluster.timestamp(cluster.now() + 30_000));
                pod.getMetadata().setDeletionGracePeriodSeconds(30L);
            }
        }
        pod.getStatus().setConditions(conditions);
        if (report.main.starts > 0) {
            pod.getStatus().setPhase("Running");
            pod.getStatus().setContainerStatuses(List.of(report.main.status("web")));
            pod.getStatus().setInitContainerStatuses(List.of(report.agent.status(GuardedPod.AGENT)));
        }
        json = "";
        cluster.changes++;
    }

    private PodCondition condition(String type, boolean status, @Nullable String reason) {
        PodCondition condition = new PodCondition();
        condition.setType(type);
        condition.setStatus(status ? "True" : "False");
        condition.setReason(reason);
        condition.setLastTransitionTime(Cluster.timestamp(readyChangedAt));
        return condition;
    }
}
