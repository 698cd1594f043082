package dev.highlander.app.up;

import dev.highlander.app.lifecycle.Output;
import dev.highlander.console.model.EventView;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Prints how the containers of workloads exit, for which Kubernetes has no event. A cron run's result is its Job's. */
final class ExitLines implements ResourceEventHandler<Pod> {
    private final InstantSource clock;
    private final Output output;

    private ExitLines(InstantSource clock, Output output) {
        this.clock = clock;
        this.output = output;
    }

    /** Does so until it is closed. */
    static AutoCloseable watch(KubernetesClient client, InstantSource clock, Output output) {
        Informers informers = new Informers();
        informers.watch(client, Pod.class).withLabel("managed-by", Marks.MANAGER).handler(new ExitLines(clock, output))
                .start();
        return informers;
    }

    @Override
    public void onAdd(Pod pod) {
        // Its exits so far are from before this start.
    }

    @Override
    public void onUpdate(Pod before, Pod pod) {
        if (pod.getMetadata().getOwnerReferences().stream().anyMatch(owner -> "Job".equals(owner.getKind()))) {
            return;
        }
        List<Exit> known = exits(before);
        for (Exit exit : exits(pod)) {
            if (!known.contains(exit)) {
                output.event(new EventView(clock.instant(), false, "Exited",
                        "Pod " + pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName(), exit.describe(),
                        1));
            }
        }
    }

    @Override
    public void onDelete(Pod pod, boolean finalStateUnknown) {
        // The node reports the exits before it deletes a pod.
    }

    private record Exit(String container, ContainerStateTerminated state) {
        String describe() {
            String reason = Objects.requireNonNullElse(state.getReason(), "Error");
            return container + " exited with code " + state.getExitCode()
                    + (reason.equals("Completed") || reason.equals("Error") ? "" : " (" + reason + ")")
                    + (reason.equals("StartError") ? ": " + state.getMessage() : "");
        }
    }

    private static List<Exit> exits(Pod pod) {
        return Stream.ofNullable(pod.getStatus()).flatMap(status -> status.getContainerStatuses().stream())
                .flatMap(container -> Stream.of(container.getLastState(), container.getState())
                        .filter(state -> state != null && state.getTerminated() != null)
                        .map(state -> new Exit(container.getName(), state.getTerminated())))
                .toList();
    }
}
