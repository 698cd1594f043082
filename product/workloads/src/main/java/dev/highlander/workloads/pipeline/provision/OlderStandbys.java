package dev.highlander.workloads.pipeline.provision;

import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Deletes a process's standby once a younger pod serves with another image, as after the registry has dropped a digest. */
record OlderStandbys(LeaderApi leader) {
    /** Makes no request unless it deletes. */
    void delete(Snapshot snapshot) {
        List<Pod> pods = snapshot.observed().pods().stream().filter(pod -> !pod.isMarkedForDeletion()).toList();
        Pod holder = findReadyPod(pods, snapshot.tracked().guard().status().holder());
        if (holder == null || snapshot.paused()) {
            return;
        }
        for (Pod pod : pods) {
            if (GuardedPod.isAtGate(pod) && created(pod).isBefore(created(holder))
                    && !mainImage(pod).equals(mainImage(holder))) {
                leader.api().delete(pod);
                leader.events().warning(snapshot.subject(), Reason.PodReplaced, "deleted the standby "
                        + pod.getMetadata().getName() + ": a newer pod runs the program from " + mainImage(holder));
            }
        }
    }

    private static @Nullable Pod findReadyPod(List<Pod> pods, String name) {
        for (Pod pod : pods) {
            if (new PodFacts(pod).ready() && pod.getMetadata().getName().equals(name)) {
                return pod;
            }
        }
        return null;
    }

    private static Instant created(Pod pod) {
        return Timestamps.orEpoch(pod.getMetadata().getCreationTimestamp());
    }

    private static String mainImage(Pod pod) {
        return PodTemplates.main(PodTemplates.of(pod).orElseThrow()).getImage();
    }
}
