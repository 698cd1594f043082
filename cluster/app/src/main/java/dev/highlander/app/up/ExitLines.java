package dev.highlander.app.up;

import dev.highlander.app.lifecycle.Output;
import dev.highlander.console.model.EventView;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.internal.pipeline.attempt.Attempts;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.InstantSource;
import java.util.Optional;

/** Prints the outcomes of attempts that have no event: successes and interruptions. */
final class ExitLines implements ResourceEventHandler<Pod> {
    private final InstantSource clock;
    private final Output output;

    private ExitLines(InstantSource clock, Output output) {
        this.clock = clock;
        this.output = output;
    }

    /** Starts printing; close the result to stop. */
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
        boolean ofJob = pod.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> "Job".equals(owner.getKind()));
        Optional<String> known = Attempts.lastEnded(before).map(Attempt::id);
        Attempts.lastEnded(pod).filter(attempt -> !known.equals(Optional.of(attempt.id()))).ifPresent(attempt -> {
            if (attempt.result() == RunResult.Succeeded) {
                print(pod, attempt, "main exited with code 0");
            } else if (attempt.result() == RunResult.Interrupted && !ofJob) {
                // Only the Job distinguishes an interrupted run from one that was stopped or timed out.
                print(pod, attempt, attempt.message());
            }
        });
    }

    @Override
    public void onDelete(Pod pod, boolean finalStateUnknown) {
        // The node reports the exits before it deletes a pod.
    }

    private void print(Pod pod, Attempt attempt, String message) {
        output.event(new EventView(clock.instant(), false, attempt.result().name(),
                "Pod " + pod.getMetadata().getNamespace() + "/" + attempt.pod(), message, 1));
    }
}
