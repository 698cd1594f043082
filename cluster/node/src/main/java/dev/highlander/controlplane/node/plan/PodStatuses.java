package dev.highlander.controlplane.node.plan;

import static java.util.Objects.requireNonNullElseGet;

import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.host.HostProgram;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.ContainerStateTerminatedBuilder;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.HostIP;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Computes a pod's status as the kubelet does. The hot path avoids fabric8's builders, which deep-copy twice. */
final class PodStatuses {
    private final PodView view;
    private final Lifecycle lifecycle;
    private final PodStatus before;

    PodStatuses(PodView view, Lifecycle lifecycle) {
        this.view = view;
        this.lifecycle = lifecycle;
        this.before = view.pod().getStatus() == null ? new PodStatus() : view.pod().getStatus();
    }

    PodStatus status() {
        List<ContainerStatus> inits = lifecycle.inits().stream().map(init -> statusOf(init, true)).toList();
        List<ContainerStatus> mains = lifecycle.mains().stream().map(main -> statusOf(main, false)).toList();
        String phase = phase();
        PodStatus status = copyOfLastReported();
        status.setPhase(phase);
        status.setObservedGeneration(view.pod().getMetadata().getGeneration());
        status.setStartTime(before.getStartTime() == null ? time(view.startTime()) : before.getStartTime());
        status.setHostIP(view.address());
        status.setHostIPs(List.of(new HostIP(view.address())));
        status.setInitContainerStatuses(inits);
        status.setContainerStatuses(mains);
        if (!lifecycle.ephemerals().isEmpty()) {
            status.setEphemeralContainerStatuses(lifecycle.ephemerals().stream().map(this::statusOfEphemeral).toList());
        }
        if ((view.prepared() && !beingCreated()) || before.getPodIP() != null) {
            status.setPodIP(view.podAddress());
            status.setPodIPs(List.of(new PodIP(view.podAddress())));
        }
        reason(phase).ifPresent(why -> {
            status.setReason(why.reason());
            status.setMessage(why.message());
        });
        status.setConditions(new PodConditions(view, lifecycle).conditions(phase, inits, mains));
        return status;
    }

    /** Returns a shallow copy of the stored status. Its fields are replaced, never modified. */
    private PodStatus copyOfLastReported() {
        // The constructor with all fields changes with each version of fabric8, which a user of the testkit may choose.
        PodStatus copy = new PodStatus();
        copy.setAllocatedResources(before.getAllocatedResources());
        copy.setConditions(before.getConditions());
        copy.setContainerStatuses(before.getContainerStatuses());
        copy.setEphemeralContainerStatuses(before.getEphemeralContainerStatuses());
        copy.setExtendedResourceClaimStatus(before.getExtendedResourceClaimStatus());
        copy.setHostIP(before.getHostIP());
        copy.setHostIPs(before.getHostIPs());
        copy.setInitContainerStatuses(before.getInitContainerStatuses());
        copy.setMessage(before.getMessage());
        copy.setNodeAllocatableResourceClaimStatuses(before.getNodeAllocatableResourceClaimStatuses());
        copy.setNominatedNodeName(before.getNominatedNodeName());
        copy.setObservedGeneration(before.getObservedGeneration());
        copy.setPhase(before.getPhase());
        copy.setPodIP(before.getPodIP());
        copy.setPodIPs(before.getPodIPs());
        copy.setQosClass(before.getQosClass());
        copy.setReason(before.getReason());
        copy.setResize(before.getResize());
        copy.setResourceClaimStatuses(before.getResourceClaimStatuses());
        copy.setResources(before.getResources());
        copy.setStartTime(before.getStartTime());
        copy.setAdditionalProperties(before.getAdditionalProperties());
        return copy;
    }

    /**
     * Whether no container has ever run. Such a pod is unreachable and reports no IP; a stuck simulated pod stays so.
     */
    private boolean beingCreated() {
        return !view.containers().isEmpty() && view.containers().values().stream()
                .allMatch(container -> container.current() instanceof ContainerState.Creating creating
                        && creating.attempt().number() == 0);
    }

    /** Computes the phase from the app containers, like the kubelet's {@code getPhase}. */
    private String phase() {
        if (lifecycle.terminal()) {
            return before.getPhase();
        }
        if (lifecycle.ending() && !lifecycle.lives()) {
            boolean succeeded = view.refusal().isEmpty() && !lifecycle.expired() && !lifecycle.mains().isEmpty()
                    && lifecycle.mains().stream()
                            .allMatch(main -> lifecycle.current(main) instanceof ContainerState.Exited exited
                                    && exited.exitCode() == 0);
            return succeeded ? "Succeeded" : "Failed";
        }
        if (lifecycle.initFailed()) {
            return lifecycle.lives() ? "Pending" : "Failed";
        }
        if (!lifecycle.initialized()) {
            return "Pending";
        }
        int running = 0;
        int succeeded = 0;
        int ended = 0;
        for (Container main : lifecycle.mains()) {
            switch (lifecycle.current(main)) {
                case ContainerState.Running _ -> running++;
                case ContainerState.Exited exited -> {
                    ended++;
                    succeeded += exited.exitCode() == 0 ? 1 : 0;
                }
                case ContainerState.Creating creating when creating.attempt().number() > 0 -> ended++;
                case ContainerState.Creating _ -> {
                    return "Pending";
                }
                case null -> {
                    return "Pending";
                }
            }
        }
        boolean allEnded = running == 0 && ended > 0;
        if (!allEnded || lifecycle.restartPolicy().equals("Always") || lifecycle.lives()) {
            return "Running"; // terminating sidecars count as running
        }
        if (succeeded == ended) {
            return "Succeeded";
        }
        return lifecycle.restartPolicy().equals("Never") ? "Failed" : "Running";
    }

    private Optional<Refusal> reason(String phase) {
        if (lifecycle.terminal() || !phase.equals("Failed")) {
            return Optional.empty();
        }
        if (view.refusal().isPresent()) {
            return view.refusal();
        }
        return lifecycle.expired()
                ? Optional.of(new Refusal("DeadlineExceeded",
                        "Pod was active on the node longer than the specified deadline"))
                : Optional.empty();
    }

    private ContainerStatus statusOf(Container container, boolean init) {
        ContainerHistory history = view.containers().get(container.getName());
        ContainerStatus status = new ContainerStatus();
        status.setName(container.getName());
        status.setImage(container.getImage() == null ? "" : container.getImage());
        status.setImageID("");
        status.setReady(false);
        status.setStarted(false);
        status.setRestartCount(history == null ? 0 : history.current().attempt().number());
        status.setLastState(new io.fabric8.kubernetes.api.model.ContainerState());
        if (history == null) {
            status.setState(waiting(container));
        } else {
            addHistory(status, container, history, init);
        }
        return status;
    }

    private void addHistory(ContainerStatus status, Container container, ContainerHistory history, boolean init) {
        history.previous().ifPresent(previous -> {
            status.setLastState(terminated(previous));
            status.setContainerID(id(previous.id()));
        });
        boolean sidecar = init && Lifecycle.sidecar(container);
        switch (history.current()) {
            case ContainerState.Creating _ -> status.setState(waiting(container));
            case ContainerState.Running running -> {
                Health health = lifecycle.health(container);
                status.setContainerID(id(running.id()));
                // The API server lets only a pod be resized whose running containers report their resources.
                status.setResources(requireNonNullElseGet(container.getResources(), ResourceRequirements::new));
                status.setStarted(health.started());
                status.setReady((!init || sidecar) && health.started() && health.ready());
                status.setState(new io.fabric8.kubernetes.api.model.ContainerState(
                        new ContainerStateRunning(time(running.startedAt())), null, null));
            }
            case ContainerState.Exited exited -> {
                status.setContainerID(id(exited.id()));
                status.setReady(init && !sidecar && exited.exitCode() == 0);
                if (lifecycle.waiting().containsKey(container.getName())) {
                    status.setState(waiting(container));
                    status.setLastState(terminated(exited));
                } else {
                    status.setState(terminated(exited));
                }
            }
        }
    }

    /** An ephemeral container is never ready, and has no {@code started} field. */
    private ContainerStatus statusOfEphemeral(Container container) {
        return new ContainerStatusBuilder(statusOf(container, false)).withReady(false).withStarted(null).build();
    }

    private io.fabric8.kubernetes.api.model.ContainerState waiting(Container container) {
        Obstacle obstacle = lifecycle.waiting().get(container.getName());
        ContainerStateWaiting waiting = new ContainerStateWaiting();
        if (obstacle == null) {
            boolean waitsForInit = !lifecycle.inits().isEmpty() && !lifecycle.initialized();
            waiting.setReason(waitsForInit ? "PodInitializing" : "ContainerCreating");
        } else {
            waiting.setReason(obstacle.reason());
            waiting.setMessage(obstacle.message().isEmpty() ? null : obstacle.message());
        }
        return new io.fabric8.kubernetes.api.model.ContainerState(null, null, waiting);
    }

    private io.fabric8.kubernetes.api.model.ContainerState terminated(ContainerState.Exited exited) {
        return new ContainerStateBuilder()
                .withTerminated(new ContainerStateTerminatedBuilder().withExitCode(exited.exitCode())
                        .withReason(reasonOf(exited))
                        .withMessage(exited.message().isEmpty() ? null : exited.message())
                        .withStartedAt(time(exited.startedAt())).withFinishedAt(time(exited.finishedAt()))
                        .withContainerID(id(exited.id())).build())
                .build();
    }

    /** The node names a recycling, because the times in a status have only whole seconds. */
    private String reasonOf(ContainerState.Exited exited) {
        if (view.excused().contains(exited.attempt())) {
            return HostProgram.SHUT_DOWN;
        }
        return lifecycle.isRecycledEarly(exited) ? HostProgram.RECYCLED : exited.reason();
    }

    private String id(String id) {
        return id.isEmpty() ? "" : view.scheme() + "://" + id;
    }

    static String time(Instant instant) {
        return instant.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
