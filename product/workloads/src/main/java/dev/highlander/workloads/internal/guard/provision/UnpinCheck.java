package dev.highlander.workloads.internal.guard.provision;

import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.internal.guard.pod.ImagePins;
import dev.highlander.workloads.internal.guard.pod.PodContainers;
import dev.highlander.workloads.internal.pipeline.apply.RecordStore;
import dev.highlander.workloads.internal.pipeline.desired.Rendering;
import dev.highlander.workloads.internal.pipeline.plan.Plan;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.internal.pipeline.snapshot.Snapshot;
import dev.highlander.workloads.render.PodTemplates;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Refuses a change of a declared workload that removes a pin, as by dropping {@code guard} or adding a command, while
 * {@link NodeImages} finds that an older program could start.
 */
record UnpinCheck(RecordStore records, NodeImages nodes) {
    /** The plan that refuses the workload's spec, if that is necessary. */
    Optional<Plan> refusal(Snapshot snapshot) {
        Rendering rendering = snapshot.rendering().orElse(null);
        if (rendering == null) {
            return Optional.empty();
        }
        Map<String, String> pins = ImageConfigs.storedDigests(records, rendering);
        pins.entrySet().removeIf(pin -> !isRemoved(pin.getKey(), pin.getValue(), snapshot.main(), rendering));
        try {
            return nodes.downgradeRisk(pins)
                    .map(risk -> Plan.of(Phase.Refused, Reason.DowngradeRisk, risk).requeue(Plan.RESYNC));
        } catch (IOException e) {
            throw new KubernetesClientException("cannot list the nodes' images: " + e.getMessage(), e);
        }
    }

    private static boolean isRemoved(String tag, String digest, Optional<HasMetadata> present, Rendering wanted) {
        boolean needsEntrypoint = wanted.commandless().equals(Optional.of(tag))
                || wanted.guarding().images().contains(tag);
        // A process may have no pod at the moment. Then only the record shows the pin.
        boolean pinnedNow = present.map(object -> PodContainers.all(podOf(object))
                .anyMatch(container -> (tag + "@" + digest).equals(container.getImage()))).orElse(!needsEntrypoint);
        if (!pinnedNow) {
            return false;
        }
        PodSpec pod = podOf(wanted.plain().getFirst().object());
        boolean staysPinned = needsEntrypoint && !ImagePins.isNeverPulled(pod, tag);
        return !staysPinned && ImagePins.usesCachedTag(pod, tag);
    }

    private static PodSpec podOf(HasMetadata object) {
        return PodTemplates.of(object).orElseThrow().getSpec();
    }
}
