package dev.highlander.workloads.pipeline.plan;

import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.ImagePins;
import dev.highlander.workloads.pipeline.desired.Rendering;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pods of a guarded workload that cannot pull an image while no other pod holds their lease. Only they justify an image that nobody has asked for. Pure. */
public record FailedPulls(List<Pod> pods) {
    public static FailedPulls of(Snapshot snapshot) {
        if (snapshot.paused() || snapshot.rendering().flatMap(Rendering::guard).isEmpty()) {
            return new FailedPulls(List.of());
        }
        List<Pod> all = snapshot.observed().pods();
        Set<String> holders = Set.copyOf(List.of(snapshot.tracked().guard().status().holder().split(",", -1)));
        var servedLeases = all.stream().filter(pod -> ImagePins.unpullable(pod).isEmpty())
                .filter(pod -> holders.contains(pod.getMetadata().getName())
                        || (GuardedPod.isAtGate(pod) && new PodFacts(pod).ready()))
                .map(GuardedPod::lease).collect(Collectors.toSet());
        return new FailedPulls(all.stream()
                .filter(pod -> !ImagePins.unpullable(pod).isEmpty() && GuardedPod.isGuarded(pod.getSpec()))
                .filter(pod -> !servedLeases.contains(GuardedPod.lease(pod))).toList());
    }

    public Stream<Container> containers() {
        return pods.stream().flatMap(pod -> ImagePins.unpullable(pod).stream());
    }

    /** Whether the template of an object has another image for one of their failing containers. */
    public boolean areEndedBy(HasMetadata object) {
        return containers().anyMatch(failing -> PodTemplates.of(object)
                .flatMap(template -> ImagePins.named(template.getSpec(), failing.getName()))
                .filter(next -> ImagePins.differ(next.getImage(), failing.getImage())).isPresent());
    }
}
