package dev.highlander.workloads.base.runs;

import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodContainers;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Null-safe reads of the pod fields from which {@link Attempts} decides outcomes. It interprets none of them. */
public record PodFields(Pod pod) {
    private static final String MAIN = "main";

    public String phase() {
        return pod.getStatus() == null || pod.getStatus().getPhase() == null ? "Pending" : pod.getStatus().getPhase();
    }

    public boolean ended() {
        return phase().equals("Succeeded") || phase().equals("Failed");
    }

    public String mainName() {
        String name = new MarkedObject(pod).annotation(Marks.MAIN_CONTAINER);
        return name.isEmpty() ? MAIN : name;
    }

    /** The status of the main container, once it has a state. */
    public Optional<ContainerStatus> mainStatus() {
        List<ContainerStatus> statuses = pod.getStatus() == null ? null : pod.getStatus().getContainerStatuses();
        if (statuses == null) {
            return Optional.empty();
        }
        return statuses.stream().filter(status -> mainName().equals(status.getName()) && status.getState() != null)
                .findFirst();
    }

    public int restartsInPlace() {
        return mainStatus().map(ContainerStatus::getRestartCount).orElse(0);
    }

    PodStatus status() {
        return pod.getStatus() == null ? new PodStatus() : pod.getStatus();
    }

    /** The statuses of the init containers in their order, without sidecars. */
    List<ContainerStatus> initStatuses() {
        return status().getInitContainerStatuses().stream().filter(init -> !isSidecar(init)).toList();
    }

    Optional<ContainerStatus> containerStatus(String name) {
        return Stream.concat(status().getInitContainerStatuses().stream(), status().getContainerStatuses().stream())
                .filter(container -> name.equals(container.getName())).findFirst();
    }

    private boolean isSidecar(ContainerStatus init) {
        return pod.getSpec() != null && pod.getSpec().getInitContainers().stream()
                .anyMatch(container -> container.getName().equals(init.getName())
                        && PodContainers.isSidecar(container));
    }
}
